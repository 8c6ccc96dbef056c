using System.Text;
using System.Text.Json;
using Hhs.Actors;
using Hhs.Replicas;

namespace Hhs.Node;

/// <c>hhs demo group</c>: a club whose relay makes writes final without reading them. It shows a cheat, a double booking and a removal.
internal sealed class GroupDemo(DemoStage stage)
{
    private readonly DemoNode _ann = stage.Add("Ann"), _bob = stage.Add("Bob"), _eve = stage.Add("Eve");
    private readonly DemoNode _relay = stage.Add("relay", "relay --listen ws://127.0.0.1:0");

    private DemoNode[] Members => [_ann, _bob, _eve];

    private DemoNode[] Honest => [_ann, _bob];

    public async Task<int> RunAsync()
    {
        stage.Announce("The devices of Ann, Bob and Eve start, and a relay.");
        await Members.Append(_relay).EachAsync(node => node.StartAsync());

        stage.Announce("Ann creates an open notice, and a group whose sealer is the relay. Bob and Eve join with an invitation.");
        var group = await FoundAsync();

        stage.Announce("Bob writes a post. Eve tries to edit it. Her app refuses, so she removes its check and tries again.");
        await WhenFinalAsync(Members, await _bob.WriteAsync(Put("Posts", "bicycles", await PersonOfAsync(_bob), Post)));
        var cheat = await CheatAsync();

        stage.Announce("All go offline, and both Bob and Eve book the hall for Friday. Bob is the first to reach the relay, while Ann stays away.");
        var bookings = await BookTwiceAsync();

        stage.Announce("Ann removes Eve. Bob then posts the new code of the door.");
        var removal = await RemoveEveAsync();

        stage.Announce("The relay's files are searched for the words of the notice, the posts, the bookings and the rules.");
        await _relay.KillAsync();
        var (found, records) = SearchRelay(group);
        return PrintResult(new(cheat, bookings, removal, found, records));
    }

    // The notice is the control of the search, which must find its plain text.
    private async Task<ContentHash> FoundAsync()
    {
        await _ann.DoAsync("create text notice");
        await _ann.DoAsync($"insert notice 0 '{GroupVerdict.Notice}'");
        // The command line reads the file, and passes its text to a running node in a hidden option.
        var created = await _ann.DoWithArgumentAsync($"create group club --rules rules.json --sealer {_relay.Address}", $"--rules-content={Rules}");
        await _ann.DoAsync($"sync notice --peer {_relay.Address}");
        string invitation = (await _ann.DoAsync($"share club --write --uses 2 --peer {_relay.Address}")).Last.Text("invitation");
        await Members.Except([_ann]).EachAsync(guest => guest.DoAsync($"join {invitation} --name club --until-synced"));
        return ContentHash.Parse(created.Last.Text("id"));
    }

    private async Task<RuleAttempt> CheatAsync()
    {
        var edit = GroupPayloads.Update("bicycles", Literal.Map.Of(("text", Forgery)));
        string? refusal = (await _eve.TryAsync($"tx club --do 'Posts {JsonOf(edit)}'")).Refusal;
        var payload = SpacePayloads.Transact([], [("Posts", edit)], isReviewed: false);
        string entry = await _eve.WriteAsync($"{DemoHelperCommand.Name} unchecked club '{JsonOf(payload)}'");
        var verdicts = await WhenFinalAsync(Honest, entry);
        return new("edits Bob's post", OwnText, [refusal, .. verdicts.Select(verdict => verdict.GetProperty("why").GetString())]);
    }

    private async Task<Booking[]> BookTwiceAsync()
    {
        await Members.Append(_relay).ToArray().DisconnectAsync(Members);
        var (eves, bobs) = (await BookAsync(_eve, EvesEvent), await BookAsync(_bob, BobsEvent));
        await _relay.UnblockAllAsync();
        await ReconnectAsync(_bob);
        await WhenFinalAsync([_bob], bobs);
        await ReconnectAsync(_eve);
        return [await OutcomeAsync("Bob", bobs), await OutcomeAsync("Eve", eves)];

        async Task<Booking> OutcomeAsync(string name, string entry) =>
            new(name, [.. (await WhenFinalAsync([_bob, _eve], entry)).Select(verdict => verdict.Text("fate") == "live")]);
    }

    private static async Task<string> BookAsync(DemoNode node, string text) =>
        await node.WriteAsync($"{Put("Hall", "friday", await PersonOfAsync(node), text)} --require 'Hall absent friday'");

    private async Task<Removal> RemoveEveAsync()
    {
        await ReconnectAsync(_ann);
        string eve = await PersonOfAsync(_eve);
        await _ann.DoAsync($"members club remove {eve}");
        await SyncAsync(_bob);
        await WhenFinalAsync(Honest, await _bob.WriteAsync(Put("Posts", "door", await PersonOfAsync(_bob), DoorCode)));
        await SyncAsync(_eve);
        return new(
            DoesAnnRead: await ReadsCodeAsync(_ann),
            DoesEveRead: await ReadsCodeAsync(_eve),
            EvesRefusal: (await _eve.TryAsync(Put("Posts", "back", eve, "I am back"))).Refusal);

        static async Task<bool> ReadsCodeAsync(DemoNode node) =>
            (await node.DoAsync("show club")).Last.GetRawText().Contains(DoorCode, StringComparison.Ordinal);
    }

    private async Task ReconnectAsync(DemoNode node)
    {
        await node.UnblockAllAsync();
        await SyncAsync(node);
    }

    private Task<CommandReply> SyncAsync(DemoNode node) => node.SyncAsync($"sync club --peer {_relay.Address}");

    private static async Task<string> PersonOfAsync(DemoNode node) => (await node.QueryAsync("group status club")).Last.Text("person");

    // Returns each node's explanation of a write.
    private Task<JsonElement[]> WhenFinalAsync(DemoNode[] nodes, string entry) => Task.WhenAll(nodes.Select(async node =>
    {
        string command = $"explain club {entry}";
        await DemoSteps.UntilAsync(IsFinalAsync, () => $"{node.Name} did not get a seal for the write {entry}", stage.Cancel);
        return (await node.DoAsync(command)).Last;

        async Task<bool> IsFinalAsync() => await node.RunAsync(command) is { IsOk: true } reply && reply.Last.GetProperty("final").GetBoolean();
    }));

    // The store keeps a group's records as Base64, which would hide even a plain text. So they are also searched after decoding.
    private (string[] Found, int Records) SearchRelay(ContentHash group)
    {
        byte[][] files = [.. Directory.GetFiles(_relay.Folder, $"{JournalStore.FileName}*").Select(File.ReadAllBytes)];
        using var journal = JournalStore.Open(new(), _relay.Folder);
        var store = new GroupStore(journal, group);
        byte[][] records = [.. store.Logs.SelectMany(log => Enumerable.Range(0, store.CountOf(log)).Select(at => store.Read(log, at).ToArray()))];
        return ([.. Searched.Where(text => files.Concat(records).Any(bytes => bytes.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0))], records.Length);
    }

    private int PrintResult(GroupVerdict verdict)
    {
        stage.Table(["Eve", "judged by", "verdict"], verdict.Cheat.Refusals.Zip(
            ["her own app", "Ann's device", "Bob's device"], (why, judge) => (string[])[verdict.Cheat.Deed, judge, why ?? "ACCEPTED"]));
        stage.Table(["booking by", "on Bob's device", "on Eve's device"], verdict.Bookings.Select(booking =>
            (string[])[booking.By, .. booking.Counts.Select(counts => counts ? "counts, final" : "rolled back, final")]));
        stage.Table(["after the removal", "result"],
        [
            ["Ann reads the code", verdict.Removal.DoesAnnRead ? "yes" : "NO"],
            ["Eve reads the code", verdict.Removal.DoesEveRead ? "YES" : "no"],
            ["Eve writes", verdict.Removal.EvesRefusal is null ? "YES" : "refused"],
        ]);
        stage.Table(["text", "in the relay's files"], Searched.Select(text => (string[])[text, verdict.FoundAtRelay.Contains(text) ? "found" : "-"]));
        return stage.PrintResult(
            verdict.Fault is null,
            verdict.Fault ?? "the relay makes writes final without reading them, the rules hold, and a removal is the end",
            new { verdict.Cheat, verdict.Bookings, verdict.Removal, verdict.FoundAtRelay, verdict.RecordsAtRelay });
    }

    private static string Put(string map, string key, string by, string text) =>
        $"tx club --do '{map} put {key} {JsonOf(Literal.Map.Of(("by", by), ("text", text)))}'";

    private static string JsonOf(Literal.Map payload) => Encoding.UTF8.GetString(JsonText.Write(payload));

    private const string Post = "I mend bicycles", Forgery = "I steal bicycles", DoorCode = "The door opens with 4711";
    private const string BobsEvent = "Chess evening", EvesEvent = "Drum practice", OwnText = "Edit only your own text.";
    private static readonly string[] Searched = [GroupVerdict.Notice, Post, Forgery, BobsEvent, EvesEvent, DoorCode, OwnText];

    private const string Rules = $$"""
        { "amend": { "Only an owner changes the rules.": "right == 'own'" },
          "maps": {
            "Posts": { "fields": { "by": "string", "text": "string" },
              "add": { "Post in your own name.": "after.by == author" },
              "edit": { "{{OwnText}}": "before.by == author && changed == ['text']" },
              "remove": { "Ask a manager.": "before.by == author || right != 'write'" } },
            "Hall": { "fields": { "by": "string", "text": "string" },
              "add": { "Book in your own name.": "after.by == author" },
              "remove": { "Cancel only your own booking.": "before.by == author" } } } }
        """;
}
