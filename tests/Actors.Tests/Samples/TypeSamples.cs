using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;

namespace Hhs.Actors.Tests.Samples;

/// <summary>What the pages under docs/types show of each type.</summary>
public sealed class TypeSamples
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_counter_sums_positive_and_negative_increments()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var visits = await node.CounterAsync("visits");
        await visits.IncrementAsync();
        await visits.IncrementAsync(-3);
        var total = await visits.ValueAsync();                       // a BigInteger
        Assert.Equal(-2, (int)total);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_grow_only_set_contains_its_added_elements()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var releases = await node.GrowSetAsync("releases");
        await releases.AddAsync("1.0", "1.1");
        bool isOut = await releases.ContainsAsync("1.1");
        Assert.True(isOut);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_log_returns_its_appended_record()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var events = await node.LogAsync("events");
        await events.AppendAsync("door opened");
        var latest = await events.RecordsAsync(skip: Math.Max(0, await events.CountAsync() - 20));
        Assert.Equal("door opened", Assert.Single(latest).Value);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_record_with_a_schema_holds_a_value_and_a_nested_counter()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var page = await node.RecordAsync("page", initial: Literal.Map.Of(("title", "Home")), schema: new Dictionary<string, FieldRule>
        {
            ["title"] = new("string", IsRequired: true, Max: 80),
            ["visits"] = new("object", ContentType: CounterType.Id),
        });
        await page.SetAsync("title", "Start");
        var visits = new CounterHandle(await page.AddNestedAsync("visits", CounterPayloads.Create("visits")));
        await visits.IncrementAsync();
        Assert.Equal(("Start", 1), (await page.ValueAsync("title"), (int)await visits.ValueAsync()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_register_returns_the_value_that_was_set()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var title = await node.RegisterAsync("title");
        await title.SetAsync("Minutes of May");
        var shown = await title.ValueAsync();                        // null if there is none
        foreach (var conflict in await title.Object.ConflictsAsync())
        {
            await title.Object.ResolveAsync(conflict, choice: 0);    // one of conflict.Candidates
        }
        Assert.Equal("Minutes of May", shown);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task List_items_are_inserted_moved_and_deleted()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var steps = await node.SequenceAsync("steps");
        await steps.InsertAsync(0, "mix", "bake", "weigh");
        await steps.MoveAsync(from: 2, before: 0);
        await steps.DeleteAsync(index: 1, count: 1);
        var items = await steps.ItemsAsync();                        // weigh, bake
        Assert.Equal(["weigh", "bake"], items);

        await using var typing = steps.Typing();                     // saves after a pause of 300 ms
        _ = typing.InsertAsync(2, "cool");                           // done when it is stored; you need not wait
        _ = typing.InsertAsync(3, "eat");
        await typing.SaveAsync();
        Assert.Equal(["weigh", "bake", "cool", "eat"], await steps.ItemsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_set_has_elements_and_nested_sets()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var list = await node.SetAsync("groceries");
        await list.AddAsync("bread");
        await list.RemoveAsync("bread");                             // HhsException if it is not there
        bool there = await list.ContainsAsync("bread");
        var all = await list.ContentsAsync();                        // equal contents have an equal Hash
        Assert.False(there);
        Assert.Empty(all.Elements);

        var lists = await node.SetAsync("lists", options => options with { ContentType = SetType.Id });
        var party = await lists.AddNestedSetAsync(new SetOptions { Seed = "party" });
        await lists.AddToNestedAsync(party, "cake");
        Assert.Single((await lists.NestedContentsAsync(party)).Elements);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_text_keeps_cursors_in_place()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var notes = await node.TextAsync("notes");
        await notes.InsertAsync(0, "world");
        var cursor = await notes.CursorAsync(5);                     // stays behind "world", whoever types
        await notes.InsertAsync(0, "Hello ");
        int index = await notes.IndexOfAsync(cursor);                // 11
        string text = await notes.TextAsync();
        await using var typing = notes.Typing();                     // saves after a pause of 300 ms
        _ = typing.InsertAsync(11, "!");                             // done when it is stored; you need not wait
        _ = typing.InsertAsync(12, "?");
        _ = typing.DeleteAsync(12, 1);
        await typing.SaveAsync();
        Assert.Equal((11, "Hello world"), (index, text));
        var shown = notes.At((await notes.Object.StatusAsync()).Frontier);   // or the Version of a change
        string page = await shown.TextAsync();                       // "Hello world!"
        await notes.InsertAsync(0, "> ");                            // by somebody else, meanwhile
        await shown.InsertAsync(5, ",");                             // "> Hello, world!"
        Assert.Equal(("Hello world!", "> Hello, world!"), (page, await notes.TextAsync()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_editor_writes_at_the_version_that_it_shows()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        var notes = await node.TextAsync("notes");
        await notes.InsertAsync(0, "Hello world");
        var shown = await notes.EditAsync(Position.Empty, []);       // its one splice has the whole text
        await notes.InsertAsync(0, "> ");                            // by somebody else, meanwhile
        var edit = await notes.EditAsync(shown.Version, [new(Index: 5, Removed: 0, Inserted: ",")]);
        var missing = edit.Splices;                                  // "> " at 0: apply it, and go on from edit.Version
        Assert.Equal([new(0, 0, "Hello world")], shown.Splices);
        Assert.Equal([new(0, 0, "> ")], missing);
        Assert.Equal(("Hello, world", "> Hello, world"), (await notes.TextAsync(edit.Written), await notes.TextAsync(edit.Version)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_permissions_object_grants_the_write_permission_to_a_colleague()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        await using var colleague = await HhsNode.StartAsync(new HhsSettings());
        var team = await node.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = [] });
        var notes = await node.TextAsync("notes", authority: team.RequireAll("write"));

        await team.AddIdentityAsync(colleague.PublicKey);
        await team.GrantAsync(colleague.KeyId, "write");
        await notes.Object.AdvanceReferenceAsync();                  // from here on the grant counts for the notes
        Assert.True(await team.HasAsync(colleague.KeyId, "write"));
    }
}
