using System.Text;
using System.Text.Json;
using Hhs.Actors.Journal;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;
using Hhs.Node.Demo.Nodes;

namespace Hhs.Node.Demo;

/// <c>hhs demo rules</c>: a town's forum and time bank, whose rules hold against a member with a modified app.
internal sealed class RulesDemo(DemoStage stage)
{
    private readonly DemoNode _ann = stage.Add("Ann"), _bob = stage.Add("Bob"), _eve = stage.Add("Eve");
    private readonly DemoNode _relay = stage.Add("relay", "relay --listen ws://127.0.0.1:0");
    private string _town = "";

    private DemoNode[] Members => [_ann, _bob, _eve];

    private DemoNode[] Honest => [_ann, _bob];

    public async Task<int> RunAsync()
    {
        stage.Announce("The devices of Ann, Bob and Eve start, and a relay that stores what they share.");
        await Members.Append(_relay).EachAsync(node => node.StartAsync());

        stage.Announce("Ann creates an open notice, and a space with rules for a forum and a time bank. Bob and Eve join through the relay.");
        string notice = await FoundAsync();
        var (ann, bob, eve) = (await PersonOfAsync(_ann), await PersonOfAsync(_bob), await PersonOfAsync(_eve));

        stage.Announce("Ann opens an account of 2 hours for each member. Bob writes a post.");
        await _ann.WriteAsync(Transaction([.. new[] { ann, bob, eve }.Select(person => ("Accounts", RuledPayloads.Put(person, Hours(2))))]));
        await _bob.WriteAsync(Transaction(("Posts", RuledPayloads.Put($"p1:{bob}", Literal.Map.Of(("by", bob), ("text", Post))))));
        await Members.AgreeAsync(_town);

        stage.Announce("Eve tries to edit Bob's post, and to take his hours. Her app refuses, so she removes its check and tries again.");
        RuleAttempt[] attempts =
        [
            await CheatAsync("edits Bob's post", OwnText, ("Posts", RuledPayloads.Update($"p1:{bob}", Literal.Map.Of(("text", Forgery))))),
            await CheatAsync("takes Bob's hours", OwnHours, Transfer(from: bob, to: eve)),
        ];

        stage.Announce("Bob pays his 2 hours to Ann. Her device is the sealer, and makes the payment final by itself.");
        string payment = await _bob.WriteAsync(Transaction(Transfer(from: bob, to: ann)));
        var paid = await Task.WhenAll(Honest.Select(node => ExplainAsync(node, payment, untilFinal: true)));
        string[] shown = await Task.WhenAll(Honest.Select(async node => string.Concat((await node.DoAsync($"show {_town}")).Lines)));

        stage.Announce("The relay's files are searched for the words of the notice, the post, the forgery and the rules.");
        await Members.Append(_relay).ToArray().AgreeAsync(_town);
        await new[] { _ann, _relay }.AgreeAsync(notice);
        await _relay.KillAsync();
        return PrintResult(new(
            attempts,
            IsPostIntact: shown.All(text => text.Contains(Post, StringComparison.Ordinal) && !text.Contains(Forgery, StringComparison.Ordinal)),
            IsPaymentFinal: paid.All(explanation => explanation.Text("fate") == "live"),
            FoundAtRelay: SearchRelay()));
    }

    // Returns the id of the notice. It is the control of the search, which must find its plain text.
    private async Task<string> FoundAsync()
    {
        string notice = (await _ann.DoAsync("create text notice")).Last.Text("id");
        await _ann.DoAsync($"insert notice 0 '{RulesVerdict.Notice}'");
        // The command line reads the file, and passes its text to a running node in a hidden option.
        _town = (await _ann.DoWithArgumentAsync("create space town --rules rules.json", $"--rules-content={Rules}")).Last.Text("id");
        await JoinAsync(_ann, notice);
        await JoinAsync(_ann, _town);
        foreach (var guest in Members.Except([_ann]))
            await JoinAsync(guest, (await _ann.DoAsync($"share town --write --peer {_relay.Address}")).Last.Text("invitation"));
        await Members.AgreeAsync(_town);
        return notice;
    }

    private Task<CommandReply> JoinAsync(DemoNode node, string target) => node.DoAsync($"join {target} --peer {_relay.Address} --until-synced");

    private async Task<string> PersonOfAsync(DemoNode node) =>
        (await node.QueryAsync($"members {_town}")).Lines.First(line => line.TryGetProperty("you", out var you) && you.GetBoolean()).Text("person");

    private async Task<RuleAttempt> CheatAsync(string deed, string rule, params (string Map, Literal.Map Operation)[] operations)
    {
        List<string?> refusals = [(await _eve.TryAsync(Transaction(operations))).Refusal];
        var payload = SpacePayloads.Transact([], operations, isReviewed: false);
        string entry = await _eve.WriteAsync($"{DemoHelperCommand.Name} unchecked {_town} '{JsonOf(payload)}'");
        foreach (var node in Honest) refusals.Add((await ExplainAsync(node, entry, untilFinal: false)).GetProperty("why").GetString());
        return new(deed, rule, refusals);
    }

    // Waits until the node has the entry.
    private async Task<JsonElement> ExplainAsync(DemoNode node, string entry, bool untilFinal)
    {
        string command = $"explain {_town} {entry}";
        await DemoSteps.UntilAsync(IsReadyAsync, () => $"{node.Name} did not get {(untilFinal ? "a seal for " : "")}the entry {entry}", stage.Cancel);
        return (await node.DoAsync(command)).Last;

        async Task<bool> IsReadyAsync() =>
            await node.RunAsync(command) is { IsOk: true } reply && (!untilFinal || reply.Last.GetProperty("final").GetBoolean());
    }

    private string[] SearchRelay()
    {
        byte[][] files = [.. Directory.GetFiles(_relay.Folder, $"{JournalStore.FileName}*").Select(File.ReadAllBytes)];
        return [.. Searched.Where(text => files.Any(file => file.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0))];
    }

    private int PrintResult(RulesVerdict verdict)
    {
        stage.Table(["Eve", "judged by", "verdict"], verdict.Attempts.SelectMany(attempt =>
            attempt.Refusals.Zip(["her own app", "Ann's device", "Bob's device"], (why, judge) => (string[])[attempt.Deed, judge, why ?? "ACCEPTED"])));
        stage.Table(["text", "in the relay's files"], Searched.Select(text => (string[])[text, verdict.FoundAtRelay.Contains(text) ? "found" : "-"]));
        return stage.PrintResult(verdict.Fault is null, verdict.Fault ?? "the rules hold without a server, and the relay reads nothing of the space",
            new { verdict.Attempts, verdict.IsPostIntact, verdict.IsPaymentFinal, verdict.FoundAtRelay },
            verdict.Fault is null ? ["Bob's post is unchanged, and his payment is final. Only the unencrypted notice is in the relay's files."] : []);
    }

    private string Transaction(params (string Map, Literal.Map Operation)[] operations) =>
        $"tx {_town} {string.Join(' ', operations.Select(each => $"--do '{each.Map} {JsonOf(each.Operation)}'"))}";

    private static (string, Literal.Map)[] Transfer(string from, string to) =>
        [("Accounts", RuledPayloads.Increment(from, Hours(-2))), ("Accounts", RuledPayloads.Increment(to, Hours(2)))];

    private static Literal.Map Hours(long hours) => Literal.Map.Of(("hours", hours));

    private static string JsonOf(Literal.Map payload) => Encoding.UTF8.GetString(JsonText.Write(payload));

    private const string Post = "I mend bicycles", Forgery = "I steal bicycles";
    private const string OwnText = "Edit only your own text.", OwnHours = "Spend only your own hours.";
    private static readonly string[] Searched = [RulesVerdict.Notice, Post, Forgery, OwnText, OwnHours];

    private const string Rules = $$"""
        { "amend": { "Only an owner changes the rules.": "right == 'own'" },
          "maps": {
            "Posts": { "fields": { "by": "string", "text": "string" },
              "add": { "Post in your own name.": "after.by == author", "End the key with your id.": "key.endsWith(author)" },
              "edit": { "{{OwnText}}": "before.by == author && changed == ['text']" },
              "remove": { "Ask a manager.": "before.by == author || right != 'write'" } },
            "Accounts": { "fields": { "hours": "int" },
              "add": { "Managers open accounts.": "right != 'write' && after.hours == 2" },
              "edit": { "{{OwnHours}}": "key == author || changed == ['hours'] && after.hours > before.hours",
                        "Hours are only moved.": "net.Accounts.hours == 0" },
              "remove": { "An account stays.": "false" },
              "check": { "Not enough hours.": "after.hours >= 0" } } } }
        """;
}

/// <summary>An attempt to break a rule in the rules demo.</summary>
/// <param name="Deed">The attempt, in words.</param>
/// <param name="Rule">The reason of the rule that forbids it.</param>
/// <param name="Refusals">The reason that the unmodified app and each honest device gave, or null where the change was accepted.</param>
internal sealed record RuleAttempt(string Deed, string Rule, IReadOnlyList<string?> Refusals)
{
    public bool IsRefusedByItsRule() => Refusals.All(why => why?.Contains(Rule, StringComparison.Ordinal) == true);
}

/// <summary>The outcome of the rules demo.</summary>
internal sealed record RulesVerdict(IReadOnlyList<RuleAttempt> Attempts, bool IsPostIntact, bool IsPaymentFinal, IReadOnlyList<string> FoundAtRelay)
{
    /// <summary>The broken promise, or null if all hold.</summary>
    public string? Fault => true switch
    {
        _ when !Attempts.All(attempt => attempt.IsRefusedByItsRule()) => "a device has NOT REFUSED a change with the rule's reason",
        _ when !IsPostIntact => "a device shows ANOTHER POST than Bob's",
        _ when !IsPaymentFinal => "the payment was ROLLED BACK",
        _ when !FoundAtRelay.Contains(Notice) => "the search has NOT FOUND the open notice",
        _ when FoundAtRelay.Count > 1 => "the relay CAN READ the space",
        _ => null,
    };

    public const string Notice = "Marmalade for sale";
}
