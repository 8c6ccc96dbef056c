using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Peer.Tests.App;

namespace Hhs.Peer.Tests.Rules;

/// <summary>An app edits items that a page or a newer app has written, on one device.</summary>
public sealed class UntouchedValueTests : Apps
{
    [Fact(Timeout = Hang.Test)]
    public async Task Each_way_to_save_an_item_changes_only_the_edited_values_at_any_depth()
    {
        var (raw, box) = (await MapAsync<JsonObject>(), await OpenAsync<Job>());
        var jobs = box.Map(b => b.Items);
        Func<Job, Task>[] ways =
        [
            job => jobs.PutAsync("a", job), job => jobs.PutAsync([new("a", job)]), job => jobs.UpdateAsync("a", _ => job), job => jobs.SaveAsync("a", job),
            job => box.TransactAsync((b, tx) => tx.Put(b.Items, "a", job)),
        ];
        (Func<Job, Job> Edit, string Old, string New)[] edits =
        [
            (job => job with { Text = "paint" }, "mend", "paint"),
            (job => job with { Place = job.Place! with { City = "Linz" } }, "Graz", "Linz"),
            (job => job with { Stops = [job.Stops![1]] }, """{"city":"Wels","floor":1},""", ""),
            (job => job with { Stops = [job.Stops![0], new("Ulm")] }, "Bonn", "Ulm"),
            (job => job with { Seats = [] }, "\"01\":2", ""),
            (job => job with { Tool = new Saw() }, "\"drill\",\"volts\":9", "\"saw\""),
        ];
        foreach (var (save, (edit, old, replacement)) in from way in ways from edit in edits select (way, edit))
        {
            await raw.PutAsync("a", Json(Stored));
            await save(edit((await jobs.GetAsync("a"))!));
            Assert.Equal(Json(Stored.Replace(old, replacement)).ToJsonString(), (await raw.GetAsync("a"))!.ToJsonString());
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_put_without_rules_keeps_untouched_times_and_nested_values()
    {
        var (raw, jobs) = (Peer.Map<JsonObject>("jobs"), Peer.Map<Job>("jobs"));
        await raw.PutAsync("a", Json(Stored));
        await jobs.PutAsync("a", (await jobs.GetAsync("a"))! with { Text = "paint" });
        var (rawSpace, space) = (await Peer.SpaceAsync<Box<JsonObject>>("plain"), await Peer.SpaceAsync<Box<PlainJob>>("plain"));
        await rawSpace.TransactAsync((b, tx) => tx.Put(b.Items, "a", Json(Stored)));
        var job = (await space.ReadAsync(b => b.Items))["a"];
        await space.TransactAsync((b, tx) => tx.Put(b.Items, "a", job with { Text = "paint" }));

        foreach (var item in new[] { (await raw.GetAsync("a"))!, (await rawSpace.ReadAsync(b => b.Items))["a"] })
            Assert.Equal("paint 2027-01-02T10:00:00.000Z 3", $"{item["text"]} {item["at"]} {item["place"]!["floor"]}");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_form_keeps_the_edits_and_additions_since_it_was_opened()
    {
        var jobs = await MapAsync<Job>();
        await jobs.PutAsync("a", new(new string('x', 5000), Place: new("Graz", 1), Likes: 10));
        var form = (await jobs.Where(job => job.Likes > 0).ToListAsync())[0].Value;
        await jobs.UpdateAsync("a", job => job with { Text = "paint", Place = new("Graz", 2), Likes = 8 });

        var saved = await jobs.SaveAsync("a", form with { IsDone = true, Place = new("Linz", 1) });
        var declined = await Assert.ThrowsAsync<HhsException>(() => jobs.SaveAsync("a", form with { Likes = 50 }));

        Assert.Equal(new("paint", IsDone: true, Place: new("Linz", 2), Likes: 8), saved with { Version = null });
        Assert.Equal(saved, await jobs.GetAsync("a"));
        Assert.Contains("Job.likes has changed", declined.Message);
        Assert.InRange(form.Version!.Length, 1, 500);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_form_with_a_wrong_version_or_of_a_removed_item_is_refused()
    {
        var jobs = await MapAsync<Job>();
        var (form, other) = (await jobs.SaveAsync("a", new("mend")), await jobs.SaveAsync("b", new("mend")));
        foreach (string version in new[] { "!", "AAAA", "AB", other.Version! })
            Assert.Contains("is not a version", (await Assert.ThrowsAsync<HhsException>(() => jobs.SaveAsync("a", form with { Version = version }))).Message);
        await jobs.RemoveAsync("a");
        Assert.Contains("was removed", (await Assert.ThrowsAsync<HhsException>(() => jobs.SaveAsync("a", form))).Message);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Each_read_that_leaves_an_item_out_warns_without_its_contents()
    {
        await (await MapAsync<JsonObject>()).PutAsync("a", new() { ["at"] = "secret" });
        await Peer.Map<JsonObject>("plain").PutAsync("a", new() { ["at"] = "secret" });
        for (int i = 0; i < 2; i++) Assert.Empty(await (await MapAsync<Listed>()).ToDictionaryAsync());
        Assert.Empty(await (await MapAsync<Found>()).Where(item => item.At > DateTime.UnixEpoch).ToListAsync());
        Assert.Empty(await (await OpenAsync<Read>()).ReadAsync(b => b.Items));
        var box = await OpenAsync<Final>();
        await box.WatchStatusAsync(Cancel).FirstAsync(status => status.Unsealed == 0, Cancel);
        Assert.Empty(await box.ReadFinalAsync(b => b.Items));
        using var live = Peer.Map<Live>("plain").Live();

        await Eventually.Holds(() => Warnings.Any(text => text.Contains("as Live ")), "the last warning has arrived");
        Assert.All(["Listed", "Found", "Read", "Final"], type => Assert.Single(Warnings, text => text.Contains($"cannot be read as {type} ")));
        Assert.DoesNotContain(Warnings, text => text.Contains("secret"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_missing_counter_starts_from_its_default_and_a_put_that_replaces_it_warns()
    {
        var (raw, box) = (await MapAsync<JsonObject>(), await OpenAsync<Liked>());
        await raw.PutAsync([new("a", []), new("b", [])]);
        await box.TransactAsync((b, tx) => tx.Increment(b.Items, "a", item => item.Likes));
        await box.Map(b => b.Items).UpdateAsync("b", item => new(item.Likes + 1));
        Assert.Equal([new(6), new Liked(6)], (await box.ReadAsync(b => b.Items)).Values);

        await box.TransactAsync((b, tx) => tx.Put(b.Items, "a", new(7)));
        await Eventually.Holds(() => Warnings.Any(text => text.Contains("Liked.likes is a [Counter]")), "the app is warned");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_value_that_does_not_fit_its_field_is_refused_with_a_remedy()
    {
        var box = await OpenAsync<Odd>();
        Assert.Contains("15 digits", await box.WhyRefusedAsync((b, tx) => tx.Put(b.Items, "a", new(FileAccess.Read, DateTime.UnixEpoch.Ticks))));
        Assert.Contains("enum", await box.WhyRefusedAsync((b, tx) => tx.Put(b.Items, "a", new(0, 1))));
    }

    [Theory(Timeout = Hang.Test), InlineData("after.likes"), InlineData("after.place.zip"), InlineData("after.stops[1].zip")]
    public async Task A_put_writes_untouched_defaults_if_a_rule_needs_them(string number)
    {
        var box = await Peer.Groups.OpenAsync<Box<Job>>("box", Rules.Replace("\"edit\": {}", $"\"edit\": {{ \"No number.\": \"{number} >= 0\" }}"));
        var (raw, jobs) = (await MapAsync<JsonObject>(), box.Map(b => b.Items));
        await raw.PutAsync([new("a", Json(Stored)), new("b", Json(Stored))]);
        var job = (await jobs.GetAsync("a"))! with { Text = "paint" };

        await jobs.PutAsync("a", job);
        Assert.Null(await box.WhyRefusedAsync((b, tx) => tx.Put(b.Items, "b", job)));
        await box.TransactAsync((b, tx) => tx.Put(b.Items, "b", job));

        Assert.All((await raw.ToDictionaryAsync()).Values, item => Assert.Equal("paint 0 3", $"{item["text"]} {item["likes"]} {item["place"]!["floor"]}"));
    }

    private HhsPeer Peer => field ??= Start("app");

    private Task<IGroup<Box<T>>> OpenAsync<T>() where T : notnull => Peer.Groups.OpenAsync<Box<T>>("box", Rules);

    private async Task<IReplicatedMap<T>> MapAsync<T>() where T : notnull => (await OpenAsync<T>()).Map(b => b.Items);

    private static JsonObject Json(string text) => JsonNode.Parse(text)!.AsObject();

    private const string Rules = """
        { "maps": { "Items": { "add": {}, "edit": {}, "remove": {}, "fields": {
            "text": "string?", "at": "string?", "isDone": "bool?", "place": "map?", "stops": "list?", "seats": "map?", "tool": "map?", "likes": "int?" } } } }
        """;

    private const string Stored = """
        {"at":"2027-01-02T10:00:00.000Z","place":{"city":"Graz","floor":3},"seats":{"01":2},
         "stops":[{"city":"Wels","floor":1},{"city":"Bonn","floor":2}],"text":"mend","tool":{"$type":"drill","volts":9}}
        """;

    private sealed record Box<T>(MapMember<T> Items) where T : notnull;

    private sealed record Job(
        string Text, DateTime At = default, bool IsDone = false, Place? Place = null, Place[]? Stops = null, Dictionary<int, int>? Seats = null,
        Tool? Tool = null, [Counter] long Likes = 0, [Version] string? Version = null);

    private sealed record PlainJob(string Text, DateTime At, Place Place);

    private sealed record Place(string City, int Zip = 0);

    [JsonDerivedType(typeof(Drill), "drill"), JsonDerivedType(typeof(Saw), "saw")]
    private abstract record Tool;

    private sealed record Drill : Tool;

    private sealed record Saw : Tool;

    private sealed record Liked([Counter] long Likes = 5);

    private sealed record Odd(FileAccess Text, long Likes);

    private sealed record Listed(DateTime At);

    private sealed record Found(DateTime At);

    private sealed record Read(DateTime At);

    private sealed record Final(DateTime At);

    private sealed record Live(DateTime At);
}
