using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model.Json;

namespace Hhs.Actors.Tests.Parts;

public sealed class PartTests
{
    private sealed record Page(string Title);

    [Fact(Timeout = Hang.Test)]
    public async Task A_partial_copy_of_a_log_is_read_written_and_kept_in_sync()
    {
        await using var whole = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        var log = await whole.Objects.CreateAsync<LogHandle>();
        for (int i = 0; i < 50; i++) await log.AppendAsync($"record {i}");
        await using var phone = await HhsNode.StartAsync(new HhsSettings { Peers = [whole.Address()] });

        var part = new LogHandle(await phone.Parts.TakeAsync(log.Id, "last 10", [whole.KeyId]));
        Assert.Equal(50, await part.CountAsync());
        Assert.Equal((Literal)"record 49", (await part.RecordsAsync(skip: 45)).Last().Value);
        var refusal = await Assert.ThrowsAsync<HhsException>(() => part.RecordsAsync(skip: 0));
        Assert.Contains("last 10", refusal.Message, StringComparison.Ordinal);

        await part.AppendAsync("from the phone");
        await log.AppendAsync("from the other");
        await Eventually.Holds(async () => await log.CountAsync() == 52 && await part.CountAsync() == 52, "both have both records");
        Assert.Equal((await log.RecordsAsync(skip: 45)).Select(r => r.Entry), (await part.RecordsAsync(skip: 45)).Select(r => r.Entry));
        var status = await part.Object.StatusAsync();
        Assert.Equal(whole.KeyId, status.Part!.ClaimedBy);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Partial_copies_of_a_typed_map_and_a_typed_log_are_joined_by_invitation()
    {
        await using var ann = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        await using var bob = await HhsNode.StartAsync(new HhsSettings());
        var pages = await ann.MapAsync<Page>("pages");
        await pages.PutAsync([new("bread", new("Bread")), new("butter", new("Butter")), new("cheese", new("Cheese"))]);
        var visits = await ann.LogAsync<Page>("visits");
        for (int i = 0; i < 20; i++) await visits.AppendAsync(new($"page {i}"));

        var part = await bob.MapAsync<Page>("ann's pages");
        await part.JoinPartAsync(await pages.InviteAsync(), "items b..b");
        Assert.Equal(["bread", "butter"], (await part.ToDictionaryAsync()).Keys.Order());
        await part.UpdateAsync("butter", page => page with { Title = "Salted butter" });
        await Eventually.Holds(async () => (await pages.GetAsync("butter"))!.Title == "Salted butter", "the change has arrived");
        await Assert.ThrowsAsync<HhsException>(() => part.GetAsync("cheese"));
        await Assert.ThrowsAsync<HhsException>(() => part.GetAsync("coffee"));   // not there, but the part cannot know
        Assert.Null(await part.GetAsync("bagel"));

        var last = await bob.LogAsync<Page>("ann's visits");
        await last.JoinPartAsync(await visits.InviteAsync(), "last 5");
        Assert.Equal(20, await last.CountAsync());
        Assert.Equal("page 19", (await last.ReadAsync(skip: 19))[0].Item!.Title);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_partial_copy_of_a_set_holds_only_the_elements_in_its_hash_range()
    {
        await using var whole = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        var set = await whole.Objects.CreateAsync<SetHandle>();
        for (int i = 0; i < 60; i++) await set.AddAsync(i);
        int[] lower = [.. Enumerable.Range(0, 60).Where(i => CanonicalJson.Hash(i).ToBytes()[0] < 0x80)];
        await using var one = await HhsNode.StartAsync(new HhsSettings { Peers = [whole.Address()] });
        await using var other = await HhsNode.StartAsync(new HhsSettings { Peers = [whole.Address()] });

        var first = new SetHandle(await one.Parts.TakeAsync(set.Id, "hashes ..7f", [whole.KeyId]));
        var second = new SetHandle(await other.Parts.TakeAsync(set.Id, "hashes 80..ff", [whole.KeyId]));
        foreach (int i in Enumerable.Range(0, 60))
        {
            Assert.True(await (lower.Contains(i) ? first : second).ContainsAsync(i));
            await Assert.ThrowsAsync<HhsException>(() => (lower.Contains(i) ? second : first).ContainsAsync(i));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_object_opened_from_a_snapshot_becomes_a_full_copy_and_keeps_its_writes()
    {
        await using var whole = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        var counter = await whole.Objects.CreateAsync<CounterHandle>();
        for (int i = 0; i < 300; i++) await counter.IncrementAsync();
        await using var other = await HhsNode.StartAsync(new HhsSettings { Peers = [whole.Address()] });

        var opened = new CounterHandle(await other.Parts.OpenByStateAsync(counter.Object.Id, [whole.KeyId]));
        Assert.Equal(300, (long)await opened.ValueAsync());
        for (int i = 0; i < 200; i++) await opened.IncrementAsync();
        await Eventually.Holds(async () => (await opened.Object.StatusAsync()).Part is null, "the whole object is here");
        Assert.Equal(501, (await opened.Object.StatusAsync()).Entries);
        Assert.Empty(await other.Parts.ListAsync());
        await Eventually.Holds(async () => await counter.ValueAsync() == 500, "what was written first has arrived");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Requesting_a_partial_copy_of_the_same_record_with_another_field_range_returns_the_newly_requested_fields()
    {
        await using var whole = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        var record = await whole.Objects.CreateAsync<RecordHandle>();
        for (int i = 0; i < 5; i++) await record.SetAsync($"{(char)('a' + i)}", i);
        await using var phone = await HhsNode.StartAsync(new HhsSettings { Peers = [whole.Address()] });

        await phone.Parts.TakeAsync(record.Id, "field a", [whole.KeyId]);
        var part = new RecordHandle(await phone.Parts.TakeAsync(record.Id, "fields b..d", [whole.KeyId]));
        Assert.Equal(["b", "c", "d"], (await part.FieldsAsync()).Select(field => field.Name));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_partial_copy_of_a_map_is_edited_offline_after_a_restart_and_syncs_later()
    {
        string folder = Directory.CreateTempSubdirectory("hhs-part").FullName;
        await using var whole = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        var pages = await whole.MapAsync<Page>("pages");
        await pages.PutAsync(Enumerable.Range(0, 300).Select(i => KeyValuePair.Create($"{(char)('a' + (i % 26))}{i}", new Page($"page {i}"))));
        var record = await pages.RecordAsync();
        await using (var phone = await HhsNode.StartAsync(new HhsSettings { DataDirectory = folder, Peers = [whole.Address()] }))
        {
            var taken = new RecordHandle(await phone.Parts.TakeAsync(record.Object.Id, "items a..c", [whole.KeyId]));
            Assert.Equal(36, (await taken.FieldsAsync()).Count);
        }
        await using (var phone = await HhsNode.StartAsync(new HhsSettings { DataDirectory = folder }))
        {
            var part = new RecordHandle(await phone.OpenAsync(record.Object.Id));
            await part.SetAsync("a0/Title", "changed offline");
            await Assert.ThrowsAsync<HhsException>(() => part.SetAsync("z25/Title", "not here"));
        }
        await using (var phone = await HhsNode.StartAsync(new HhsSettings { DataDirectory = folder, Peers = [whole.Address()] }))
        {
            await Eventually.Holds(async () => (await pages.GetAsync("a0"))!.Title == "changed offline", "the change has arrived");
            Assert.Equal([new PartSummary(record.Object.Id, "items a..c")], await phone.Parts.ListAsync());
        }
        Directory.Delete(folder, recursive: true);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_partial_copy_keeps_multiline_values_and_very_large_lists_unchanged()
    {
        await using var whole = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        await using var phone = await HhsNode.StartAsync(new HhsSettings { Peers = [whole.Address()] });
        var log = await whole.Objects.CreateAsync<LogHandle>();
        var lines = new Literal.Array([.. Enumerable.Range(0, 12).Select(i => (Literal)$"line {i}\n")]);
        await log.AppendAsync(lines);
        var records = new LogHandle(await phone.Parts.TakeAsync(log.Id, "last 1", [whole.KeyId]));
        Assert.Equal(lines, (await records.RecordsAsync(skip: 0))[0].Value);

        // More than one operation may insert.
        var list = await whole.Objects.CreateAsync<SequenceHandle>();
        Literal[] items = [.. Enumerable.Range(0, 40).Select(i => (Literal)$"{i}{new string('\n', 60_000)}")];
        foreach (var some in items.Chunk(2)) await list.InsertAsync((await list.ItemsAsync()).Count, some);
        Assert.Equal(items, await new SequenceHandle(await phone.Parts.TakeAsync(list.Object.Id, "all", [whole.KeyId])).ItemsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_partial_copy_of_a_counter_beyond_the_range_of_long_has_the_same_value()
    {
        await using var whole = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        await using var phone = await HhsNode.StartAsync(new HhsSettings { Peers = [whole.Address()] });
        var counter = await whole.Objects.CreateAsync<CounterHandle>();
        for (int i = 0; i < 300; i++) await counter.IncrementAsync(long.MaxValue);
        Assert.Equal(await counter.ValueAsync(), await new CounterHandle(await phone.Parts.TakeAsync(counter.Object.Id, "all", [whole.KeyId])).ValueAsync());
    }
}
