using System.Text.Json;
using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types.Log;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Collections;

public sealed partial class FormTests : TwoNodes
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Two_edits_saved_from_the_same_item_version_merge_and_conflict_only_on_a_property_that_both_changed(bool isPrivate)
    {
        var node = await StartAsync();
        var products = await node.MapAsync<Product>("products", isPrivate);
        var form = await products.SaveAsync("pen", new("Pen", 1));
        await products.SaveAsync("pen", form with { Name = "Blue pen" });
        var saved = await products.SaveAsync("pen", form with { Price = 2 });
        Assert.Equal(("Blue pen", 2), (saved.Name, saved.Price));
        Assert.Equal(saved, await products.GetAsync("pen"));
        Assert.Empty(await products.ConflictsAsync());
        Assert.Equal(saved, await products.SaveAsync("pen", form));   // no edit, so nothing is written

        await products.SaveAsync("pen", saved with { Name = "Red pen" });
        await products.UpdateAsync("pen", pen => pen with { Name = "Black pen", Price = 3 });
        var both = await products.SaveAsync("pen", saved with { Name = "Red pen" });
        var conflict = Assert.Single(await products.ConflictsAsync());
        Assert.Equal(("pen", "Name", 3), (conflict.Key, conflict.Property, both.Price));
        Assert.Equal(["Black pen", "Red pen"], conflict.Under.Candidates.Select(each => ((Literal.String)each.Value!).Value).Order());
        Assert.Matches("^[A-Za-z0-9_-]{43}[.][A-Za-z0-9_-]{43}$", both.Version);

        Assert.Equal("Green pen", (await products.SaveAsync("pen", both with { Name = "Green pen" })).Name);
        Assert.Empty(await products.ConflictsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Every_read_returns_the_item_version_which_is_not_stored_and_changes_only_with_that_item()
    {
        var list = await (await StartAsync()).ListAsync<Product>("products");
        var products = list.Items;
        string key = await list.AddAsync(new("Pen", 1, "of another item"));
        var added = await products.GetAsync(key);
        var pen = await products.UpdateAsync(key, pen => pen with { Price = 2 });
        await list.AddAsync(new("Ink", 3));
        await list.MoveAsync(key, 1);
        Assert.NotEqual(added!.Version, pen!.Version);
        Assert.Equal(pen, await products.GetAsync(key));
        Assert.Equal(pen, (await products.ToDictionaryAsync())[key]);
        Assert.Equal(pen, (await products.WhereAsync(each => each.Name, "Pen"))[key]);
        Assert.Equal(pen, (await products.ChangesAsync(withAll: true).FirstAsync(change => change.Key == key)).Item);
        Assert.Equal(pen, (await list.ToListAsync())[1].Item);
        Assert.Equal(pen, (await list.ChangesAsync(withAll: true).FirstAsync(change => change.Key == key)).Item);
        var record = await products.RecordAsync();
        await foreach (var entry in record.Object.LogAsync()) Assert.DoesNotContain("Version", entry.Payload.ToString(), StringComparison.Ordinal);

        await record.SetAsync($"{key}/Price", 5);   // as hhs set does: without the field of the item itself
        Assert.NotEqual(pen.Version, (await products.GetAsync(key))!.Version);
        Assert.Equal(5, (await products.SaveAsync(key, pen with { Name = "Blue pen" })).Price);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Saving_a_form_keeps_concurrent_counter_additions_and_applies_them_only_once()
    {
        var stocks = await (await StartAsync()).MapAsync<Stocked>("stocks");
        Task Sell() => stocks.UpdateAsync("pen", pen => pen with { Stock = pen.Stock - 1 });
        await stocks.PutAsync("pen", new("Pen", 11));
        await Sell();
        var form = (await stocks.GetAsync("pen"))!;
        await Sell();
        Assert.Equal(9, (await stocks.SaveAsync("pen", form with { Name = "Blue pen" })).Stock);
        Assert.Equal(8, (await stocks.SaveAsync("pen", form with { Stock = 9 })).Stock);   // the number that is there now is a count, too
        Assert.Equal(8, (await stocks.SaveAsync("pen", form with { Stock = 9 })).Stock);   // sent again
        await Sell();
        form = (await stocks.GetAsync("pen"))!;
        Assert.Equal(("Blue pen", 7), (form.Name, form.Stock));
        await Sell();
        Assert.Equal(19, (await stocks.SaveAsync("pen", form with { Stock = 20 })).Stock);
        Assert.Empty(await stocks.ConflictsAsync());
        await Assert.ThrowsAsync<HhsException>(() => stocks.SaveAsync("pen", form with { Stock = long.MaxValue }));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Setting_a_renamed_counter_writes_to_the_former_name_that_holds_the_additions()
    {
        var stocks = await (await StartAsync()).MapAsync<Renamed>("stocks");
        var record = await stocks.RecordAsync();
        await record.SetAsync("pen/", Literal.Map.Of(("count", 10)));
        var form = (await stocks.GetAsync("pen"))!;
        await stocks.UpdateAsync("pen", pen => pen with { Stock = pen.Stock - 1 });
        Assert.Equal(19, (await stocks.SaveAsync("pen", form with { Stock = 20 })).Stock);

        await SellBesideAsync(() => stocks.PutAsync("pen", new(30)), 29);
        await SellBesideAsync(() => stocks.PutAsync([KeyValuePair.Create("pen", new Renamed(40))]), 39);
        await stocks.UpdateAsync("pen", pen => pen with { Stock = null });
        await stocks.UpdateAsync("pen", pen => pen with { Stock = 5 });
        Assert.Equal(["pen/", "pen/count"], (await record.FieldsAsync()).Select(field => field.Name));

        // An earlier release writes the present name, which hides the former one from then on.
        form = (await stocks.GetAsync("pen"))!;
        await record.SetAsync("pen/Stock", 6);
        await stocks.SaveAsync("pen", form with { Stock = 7 });
        Assert.Equal("Stock", Assert.Single(await stocks.ConflictsAsync()).Property);

        async Task SellBesideAsync(Func<Task> count, int left)
        {
            var before = (await record.Object.StatusAsync()).Frontier;
            await count();
            await record.Object.ApplyAsync(new ObjectMessages.At(before, new AdditionMessages.Add("pen", [("count", -1)])));
            Assert.Equal(left, (await stocks.GetAsync("pen"))!.Stock);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_item_read_before_a_restart_can_be_saved_afterwards_with_100_edited_properties()
    {
        string folder = Directory.CreateTempSubdirectory("hhs-forms-").FullName;
        try
        {
            Wide form;
            await using (var before = await HhsNode.StartAsync(new() { DataDirectory = folder }))
            {
                var first = await before.MapAsync<Wide>("rows");
                form = await first.SaveAsync("1", Wide.Of(0, version: null));
                await first.UpdateAsync("1", row => row with { Cells = new(row.Cells) { ["99"] = 7, ["new"] = 7 } });
            }
            await using var node = await HhsNode.StartAsync(new() { DataDirectory = folder });
            var rows = await node.MapAsync<Wide>("rows");
            var saved = await rows.SaveAsync("1", Wide.Of(1, form.Version));
            Assert.All(saved.Cells.Where(cell => cell.Key != "99"), cell => Assert.Equal(cell.Key == "new" ? "7" : "1", $"{cell.Value}"));
            Assert.Equal((101, "99"), (saved.Cells.Count, Assert.Single(await rows.ConflictsAsync()).Property));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Saving_an_item_that_was_removed_after_it_was_read_restores_it_with_the_changes_that_others_had_made()
    {
        var products = await (await StartAsync()).MapAsync<Product>("products");
        var form = await products.SaveAsync("pen", new("Pen", 1));
        await products.UpdateAsync("pen", pen => pen with { Price = 2 });
        await products.RemoveAsync("pen");
        Assert.Equal(new("Blue pen", 2), await products.SaveAsync("pen", form with { Name = "Blue pen" }) with { Version = null });
        Assert.Equal("", Assert.Single(await products.ConflictsAsync()).Property);

        var ink = await products.SaveAsync("ink", new("Ink", 3));
        await products.RemoveAsync("ink");
        await products.SaveAsync("ink", ink);
        Assert.Equal("Ink", (await products.GetAsync("ink"))?.Name);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task SaveAsync_does_not_treat_default_values_former_property_names_or_equivalent_values_as_edits()
    {
        var node = await StartAsync();
        var offers = await node.MapAsync<Offer>("offers");
        await (await offers.RecordAsync()).SetAsync("pen/", Literal.Map.Of(("Name", "Pen"), ("price", "1.10"), ("Ends", "2026-01-01T12:00:00+01:00"), ("Version", 7)));
        var form = (await offers.GetAsync("pen"))!;
        var theirs = await offers.SaveAsync("pen", form with { Title = "Blue pen", Price = 2, Ends = form.Ends.AddDays(1), IsNew = true });
        var saved = await offers.SaveAsync("pen", form with { Price = 1.1m, Ends = form.Ends.ToUniversalTime(), Note = "soon" });
        Assert.Equal(theirs with { Note = "soon", Version = saved.Version }, saved);
        Assert.Empty(await offers.ConflictsAsync());

        await offers.SaveAsync("pen", form with { Price = 3 });
        Assert.Equal("price", Assert.Single(await offers.ConflictsAsync()).Property);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Saving_an_item_with_an_invalid_Version_property_is_refused_and_writes_nothing()
    {
        var node = await StartAsync();
        var products = await node.MapAsync<Product>("products");
        var (pen, ink) = (await products.SaveAsync("pen", new("Pen", 1)), await products.SaveAsync("ink", new("Ink", 3)));
        var foreign = await (await node.MapAsync<Product>("others")).SaveAsync("pen", new("Pen", 1));
        string create = ItemVersions.TextOf((await products.RecordAsync()).Id), many = string.Join('.', Enumerable.Repeat(pen.Version, 65));
        string[] wrong = ["x", ".", " ", "\ud800", $"{pen.Version}.", $"\"{pen.Version}\"", ink.Version!, $"{pen.Version}.{ink.Version}", create, many, new('A', 1 << 20)];
        foreach (string version in wrong)
        {
            var refused = await Assert.ThrowsAsync<HhsException>(() => products.SaveAsync("pen", new("Other", 9, version)));
            Assert.Equal(RejectCode.InvalidOperation, refused.Why.Code);
            Assert.Matches("^'.{1,70}' is not a version of item 'pen'$", refused.Message);
        }
        Assert.Equal(RejectCode.InvalidOperation, (await Assert.ThrowsAsync<HhsException>(() => products.SaveAsync("new", pen))).Why.Code);
        Assert.Equal(RejectCode.Declined, (await Assert.ThrowsAsync<HhsException>(() => products.SaveAsync("pen", foreign with { Price = 9 }))).Why.Code);
        Assert.Equal(new Dictionary<string, Product> { ["pen"] = pen, ["ink"] = ink }, await products.ToDictionaryAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Parallel_saves_of_one_item_version_keep_every_value_as_a_conflict_and_more_than_64_give_an_empty_version()
    {
        var products = await (await StartAsync()).MapAsync<Product>("products");
        var form = await products.SaveAsync("pen", new("Pen", 0));
        await Task.WhenAll(Enumerable.Range(1, 64).Select(price => products.SaveAsync("pen", form with { Price = price })));
        Assert.Equal(64, Assert.Single(await products.ConflictsAsync()).Under.Candidates.Count);
        var crowded = (await products.GetAsync("pen"))!;
        Assert.Equal(crowded, await products.SaveAsync("pen", crowded));
        Assert.Equal("", (await products.SaveAsync("pen", form with { Price = 65 })).Version);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_user_who_joined_an_encrypted_map_after_the_last_write_of_an_item_can_save_an_outdated_version_of_it()
    {
        var (anns, bobs) = (await StartAsync(), await StartAsync());
        var (ann, bob) = (await anns.MapAsync<Product>("products", isPrivate: true), await bobs.MapAsync<Product>("products", isPrivate: true));
        var form = await ann.SaveAsync("pen", new("Pen", 1));
        await bob.JoinAsync(await (await ann.RecordAsync()).Object.InviteAsync(MemberRight.Write));
        Assert.Equal(form, (await bob.ChangesAsync(withAll: true).FirstAsync()).Item);
        await Eventually.Holds(async () => (await (await bob.RecordAsync()).Object.StatusAsync()).Access == MemberAccess.Write, "Bob may write");
        await bob.PutAsync("ink", new("Ink", 3));
        await Eventually.Holds(async () => await ann.CountAsync() == 2, "Ann has all that Bob wrote");
        var blue = await ann.SaveAsync("pen", form with { Name = "Blue pen", Price = 2 });
        await Eventually.Holds(async () => await bob.GetAsync("pen") == blue, "Bob has Ann's change");

        var saved = await bob.SaveAsync("pen", form with { Name = "Red pen" });
        await Eventually.Holds(async () => await ann.GetAsync("pen") == saved, "Ann sees the same");
        Assert.Equal((2, "Name"), (saved.Price, Assert.Single(await ann.ConflictsAsync()).Property));

        // The key changes after the write that Ann's form disagrees with.
        await ann.UpdateAsync("pen", pen => pen with { Price = 3 });
        var shared = (await ann.RecordAsync()).Object;
        await shared.RemoveMemberAsync((await shared.MembersAsync()).Single(member => member.Right == MemberRight.Write).Person);
        await ann.SaveAsync("pen", saved with { Price = 4 });
        Assert.Contains("Price", (await ann.ConflictsAsync()).Select(conflict => conflict.Property));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_partial_copy_saves_an_item_read_at_its_current_version_but_only_the_full_copy_accepts_an_outdated_one()
    {
        var (whole, part) = (await (await StartAsync()).MapAsync<Product>("products"), await (await StartAsync()).MapAsync<Product>("products"));
        await whole.PutAsync("pen", new("Pen", 1));
        await whole.PutAsync("pen", new("Pen", 2));
        await whole.PutAsync("pen", new("Blue pen", 2));
        await part.JoinPartAsync(await whole.InviteAsync(), "item pen");
        var form = (await part.GetAsync("pen"))!;
        Assert.Equal("Red pen", (await part.SaveAsync("pen", form with { Name = "Red pen" })).Name);
        var refused = await Assert.ThrowsAsync<HhsException>(() => part.SaveAsync("pen", form with { Price = 3 }));
        Assert.Contains("no history", refused.Message, StringComparison.Ordinal);
        Assert.Contains("not in the partial", (await Assert.ThrowsAsync<HhsException>(() => part.SaveAsync("ink", form))).Message, StringComparison.Ordinal);

        await Eventually.Holds(async () => (await whole.GetAsync("pen"))!.Name == "Red pen", "the whole map has the change");
        Assert.Equal(new("Red pen", 3), await whole.SaveAsync("pen", form with { Price = 3 }) with { Version = null });
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Changes_of_a_partial_copy_carry_the_same_item_versions_as_reads_after_a_new_snapshot()
    {
        var (whole, part) = (await (await StartAsync()).MapAsync<Product>("products"), await (await StartAsync()).MapAsync<Product>("products"));
        await whole.PutAsync("pen", new("Pen", 1));
        await whole.PutAsync("pen", new("Blue pen", 2));
        await whole.PutAsync("ink", new("Ink", 3));
        await part.JoinPartAsync(await whole.InviteAsync(), "item pen");
        await using var changes = part.ChangesAsync(withAll: true).GetAsyncEnumerator();
        await changes.MoveNextAsync();

        // A write beside the part's snapshot reaches it only in the next one.
        var record = (await whole.RecordAsync()).Object;
        var first = await record.LogAsync().Skip(1).FirstAsync();
        await record.ApplyAsync(new ObjectMessages.At([first.Hash], new MapMessages.Put([new("pen", true, Literal.Map.Of(("Price", 5)))])));
        await changes.MoveNextAsync();
        var form = changes.Current.Item!;
        Assert.Equal(await part.GetAsync("pen"), form);
        Assert.Equal("Red pen", (await part.SaveAsync("pen", form with { Name = "Red pen" })).Name);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Saving_a_dictionary_item_with_its_version_removes_omitted_keys_and_keeps_those_that_others_added()
    {
        var notes = await (await StartAsync()).MapAsync<Dictionary<string, int>>("notes");
        await notes.PutAsync("1", new() { ["a"] = 1, ["A"] = 1, ["b"] = 1 });
        var record = (await notes.RecordAsync()).Object;
        var opened = await record.AskAsync<IReadOnlyList<StoredItem>>(new FormMessages.WithVersions(new MapMessages.Get()));
        await notes.UpdateAsync("1", note => new(note) { ["c"] = 1 });
        await ItemForms.SaveAsync(record, new("1", true, Literal.Map.Of(("a", 2), ("A", 1))), opened[0].Version!);
        Assert.Equal(new() { ["a"] = 2, ["A"] = 1, ["c"] = 1 }, await notes.GetAsync("1"));
    }

    [Fact]
    public void The_Version_property_is_filled_in_plain_classes_and_with_source_generated_JSON()
    {
        var stored = new StoredItem("pen", true, Literal.Map.Of(("name", "Pen"))).WithVersion("v");
        var generated = new ItemSerializer<Product>(Generated.Default.Product);
        Assert.Equal(new("Pen", 0, "v"), generated.Read(stored));
        Assert.Equal(["name", "price"], generated.Write("pen", new("Pen", 1, "v")).Properties.Entries.ToArray().Select(property => property.Key));
        Assert.Equal("v", new ItemSerializer<Plain>().Read(stored.With(Literal.Map.Empty).WithVersion("v")).Tag);
    }

    [Fact]
    public void A_null_item_stays_unreadable_when_it_has_a_version()
    {
        var format = new ItemSerializer<Product>();
        Assert.False(format.TryRead(new StoredItem("pen", true, (Literal.Map)ItemJson.Null).WithVersion("v"), out _, out _));
        Assert.Equal(ItemJson.Null, format.Versioned(new LogRecord(Entry: default, Author: null, ItemJson.Null)));
    }

    [Fact]
    public void An_invalid_Version_property_is_refused_with_its_name()
    {
        Assert.Equal("Numbered.Version is a [Version], which must be a string", Refusal<Numbered>());
        Assert.Equal("Twice.Second is a [Version], which a type can have only once", Refusal<Twice>());
        Assert.Equal("Ignored.Version is a [Version], which System.Text.Json must be able to get and set", Refusal<Ignored>());
        Assert.Equal("Circle.Version is a [Version], which must be declared in Shape", Refusal<Shape>());

        static string Refusal<T>() where T : notnull => Assert.Throws<HhsException>(() => new ItemSerializer<T>()).Message;
    }

    private sealed record Product(string Name, decimal Price, [Version] string? Version = null);

    private sealed record Stocked(string Name, [Counter] long Stock, [Version] string? Version = null);

    private sealed record Renamed([Counter][FormerNames("Count")] int? Stock, [Version] string? Version = null);

    private sealed record Wide([Version] string? Version)
    {
        [JsonExtensionData]
        public Dictionary<string, object> Cells { get; init; } = [];

        public static Wide Of(int value, string? version) => new(version) { Cells = Enumerable.Range(0, 100).ToDictionary(i => $"{i}", object (_) => value) };
    }

    private sealed record Offer([FormerNames("Name")] string Title, decimal Price, DateTimeOffset Ends, bool IsNew, string? Note, [Version] string? Version);

    private sealed class Plain
    {
        [Version]
        public string? Tag { get; init; }
    }

    private sealed record Numbered([Version] int Version);

    private sealed record Twice([Version] string First, [Version] string Second);

    private sealed record Ignored(string Name, [Version][property: JsonIgnore] string? Version);

    [JsonDerivedType(typeof(Circle), "circle")]
    private record Shape;

    private sealed record Circle([Version] string? Version) : Shape;

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(Product))]
    private sealed partial class Generated : JsonSerializerContext;
}
