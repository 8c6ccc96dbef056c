using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <c>hhs id --new-words</c>: creates a new recovery phrase, because the old one is lost or somebody has seen it.
internal sealed class NewPhraseCommand
{
    public static readonly Option<bool> MainOption = new("--new-words")
    {
        Description = "Make a new recovery phrase, if you lost the paper. Both the new and the old phrase open your objects",
    };

    private static readonly Option<bool> Move = new("--move")
    {
        Description = "With --new-words, if somebody has seen the old phrase: move your objects to copies that it does not open",
    };

    private static readonly Option<bool> Typed = new("--typed")
    {
        Description = "With --new-words: type a new phrase that you have written down already, on this device or another",
    };

    private static readonly Option<bool> Yes = new("--yes") { Description = "With --move: add all users to the copies without asking" };
    private static readonly Option<bool> AcceptLoss = DamageCheck.AcceptOption();
    private static readonly Option<string[]> Peer = KnownPeers.Option();

    private readonly Dictionary<KeyId, bool> _answers = [];
    private readonly ParseResult _parsed;
    private readonly Report _report;
    private readonly HhsNode _node;
    private HomeNames _names = HomeRecord.Empty.Names;

    private NewPhraseCommand(ParseResult parsed, Report report, HhsNode node) => (_parsed, _report, _node) = (parsed, report, node);

    public static void AddTo(Command command, params Option<bool>[] others)
    {
        foreach (var option in (Option[])[MainOption, Move, Typed, Yes, AcceptLoss, Peer]) command.Options.Add(option);
        command.Validators.Add(result =>
        {
            bool isRequested = result.GetValue(MainOption);
            if (isRequested && others.FirstOrDefault(result.GetValue) is { } other) result.AddError($"--new-words and {other.Name} exclude each other.");
            if (!isRequested
                && ((Option[])[Move, Typed, Yes, AcceptLoss, Peer]).FirstOrDefault(one => result.GetResult(one) is { Implicit: false }) is { } alone)
                result.AddError($"{alone.Name} needs --new-words.");
        });
    }

    public static bool IsRequested(ParseResult parsed) => parsed.GetValue(MainOption);

    public static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var context = new CommandContext(parsed);
        if (context.Report.Json && !parsed.GetValue(Typed))
        {
            // With --json, the caller is a script, which cannot answer the prompt that confirms the new phrase.
            // So only print a new phrase, and change nothing. The script then passes that phrase to a second run with --typed.
            RecoveryPhraseInput.Show(context.Report, SecretKey.Generate(SystemRandom.Instance));
            Failure.Warn(Console.Error, json: true, "nothing has changed yet: give this phrase to 'hhs id --new-words --typed'");
            return ExitCode.Ok;
        }
        await using var node = await KnownPeers.StartAsync(context, PrivateObjects.WithGroupsIn, parsed.GetValue(Peer)!, cancel);
        return await new NewPhraseCommand(parsed, context.Report, node).RunAsync(cancel);
    }

    private async Task<int> RunAsync(CancellationToken cancel)
    {
        var home = _node.PrivateIndex.Home;
        if (_node.Journal.Objects.Count > 0 && (await _node.Peers.ListAsync(cancel)).Count > 0) await home.FindAsync();
        _names = (await home.ReadAsync()).Names;
        var line = new RestoreProgressLine(_report);
        var change = new PhraseChange(_node.Runtime.Host, home)
        {
            OnProgress = line.Update,
            ShouldAddMember = ConfirmMember,
            OnObjectDone = outcome =>
            {
                line.Clear();
                PrintOutcome(outcome);
            },
        };
        // --move replaces each private object with a copy, and a copy would lack the damaged entries for good.
        // So damage is an error with --move, and otherwise only a warning.
        DamageCheck.Check(_report, _node.Journal, PrivateObjects.In(_node.Journal), isAccepted: !_parsed.GetValue(Move) || _parsed.GetValue(AcceptLoss));
        if (home.Objects.Any(id => StoredGroups.IsGroup(_node.Journal, id)))
            _report.Warn("a new phrase does not change your groups: the old one still opens them, and a manager must add your new person");
        var (words, move) = ChoosePhrase(await change.AnnouncedAsync());
        var outcomes = await change.RunAsync(words, move, cancel);
        await SendToPeersAsync(outcomes);
        bool isMoved = outcomes.Any(one => one.MovedTo is not null);
        const string Others = "On each of your other devices, run 'hhs id --new-words' and type the new phrase.";
        string end = $"This device belongs to the new phrase. {Others}{(isMoved ? " Tell the other users: they follow with 'hhs join NAME --moved'." : "")}";
        _report.Write(() => new JsonObject { ["person"] = words.KeyId.ToString(), ["done"] = end }, () => end);
        return outcomes.Any(one => one.Problem is not null) ? ExitCode.Failed : ExitCode.Ok;
    }

    // Reads or generates the new recovery phrase. Also returns whether to replace the user's private objects with copies that the old phrase cannot open.
    private (SecretKey Words, bool Move) ChoosePhrase(IReadOnlyList<PhraseChange.Announced> announcements)
    {
        bool move = _parsed.GetValue(Move);
        if (_parsed.GetValue(Typed))
        {
            var typed = RecoveryPhraseInput.ReadPhrase(_report);
            if (announcements.FirstOrDefault(one => one.Person == typed.KeyId) is { } announced) return (typed, move || announced.Moves);
            if (!move && PhraseLocation == PhraseLocation.Here && PendingPhrase.Load(_node.Journal) is null) throw NotLostError();
            return (typed, move);
        }
        if (PendingPhrase.Load(_node.Journal) is { } pending
            && YesNoPrompt.Confirm("You began a change to a new phrase on this device. Go on with that phrase?"))
            return (ReadExpectedPhrase(pending.Person), move);
        foreach (var one in announcements)
        {
            if (YesNoPrompt.Confirm($"Your device {Report.Visible(one.Device)} says that it has made a new phrase. Was that you?"))
                return (ReadExpectedPhrase(one.Person), move || one.Moves);
        }
        if (!move && PhraseLocation is PhraseLocation.Here or PhraseLocation.None) throw NotLostError();
        var generated = SecretKey.Generate(SystemRandom.Instance);
        RecoveryPhraseInput.Show(_report, generated);
        return RecoveryPhraseInput.ConfirmPhrase(generated) ? (generated, move)
            : throw new CommandException(ExitCode.Refused, "those words do not match, so nothing has changed. Discard that phrase, and run this again");
    }

    private PhraseLocation PhraseLocation => new DeviceUser(_node.Journal, _node.Identity).Phrase;

    // Returns the error for a user who wants a new recovery phrase although this device still stores the old one.
    // The new phrase would overwrite it, and the user's objects still depend on it.
    private static CommandException NotLostError() =>
        new(ExitCode.Refused, "your recovery phrase is not lost: 'hhs id --words' shows it. If somebody has seen it, add --move");

    private SecretKey ReadExpectedPhrase(KeyId person) => RecoveryPhraseInput.ReadPhrase(_report) is var words && words.KeyId == person ? words
        : throw CommandException.BadInput("that is another recovery phrase, so nothing has changed: type the new one");

    // With --move, each private object is replaced by a copy. This asks whether a member of the old object should get access to the copies.
    // The question shows the member's full key, because an attacker with the old recovery phrase may have changed the names.
    private bool ConfirmMember(ObjectMember member, HomeObject obj)
    {
        if (_parsed.GetValue(Yes)) return true;
        if (_answers.TryGetValue(member.Person, out bool answer)) return answer;
        string userName = _names.Of(member.Person) is { } name ? $"{name} ({member.Person})" : member.Person.ToString();
        string question = Report.Visible($"{userName} is a user of {obj.Name ?? obj.Id.ToString()}. Add this user to the copies, as before?");
        return _answers[member.Person] = !_report.Json && YesNoPrompt.Confirm(question);
    }

    private void PrintOutcome(NewWordsOutcome outcome)
    {
        string name = outcome.Name ?? outcome.Id.ToString();
        List<string> sentences = [outcome.MovedTo is { } to
            ? $"{name} has moved to {to}."
            : $"The new phrase {(outcome.NewWordsOpen ? "opens" : "does not open")} {name}."];
        if (outcome.LeftOut.Count > 0)
            sentences.Add($"Not added: {string.Join(", ", outcome.LeftOut.Select(_names.DisplayName))}. 'hhs id --new-words --typed --move' asks again.");
        string old = _node.PrivateIndex.Home.Fetch.WithLocalName(outcome.Id).Name ?? outcome.Id.ToString();
        if (outcome.LateChanges > 0) sentences.Add($"Changes that came too late for the copy: {outcome.LateChanges}. 'hhs log {old}' shows them.");
        string? problem = outcome.Problem is null ? null : CommandAdvice.AddTo(outcome.Problem);
        if (problem is not null) sentences.Add(problem);
        _report.Write(() => new JsonObject
        {
            ["object"] = outcome.Id.ToString(), ["name"] = name, ["newWordsOpen"] = outcome.NewWordsOpen, ["oldWordsOpen"] = outcome.OldWordsOpen,
            ["movedTo"] = outcome.MovedTo?.ToString(), ["leftOut"] = JsonLine.Array(outcome.LeftOut, person => person.ToString()),
            ["lateChanges"] = outcome.LateChanges, ["problem"] = problem,
        }, () => Report.Visible(string.Join(' ', sentences)));
    }

    private async Task SendToPeersAsync(IReadOnlyList<NewWordsOutcome> outcomes)
    {
        var home = _node.PrivateIndex.Home;
        var changed = outcomes.SelectMany(one => (ContentHash?[])[one.Id, one.MovedTo]).OfType<ContentHash>();
        var homes = PrivateObjects.HomesIn(_node.Journal);
        var unconfirmed = await KnownPeers.SendToPeersAsync(_node, [.. changed.Concat(homes).Where(home.Fetch.IsStored).Distinct()]);
        string[] names = [.. unconfirmed.Except(homes).Select(id => home.Fetch.WithLocalName(id).Name ?? id.ToString())];
        if (unconfirmed.Contains(home.Id!.Value)) names = [.. names, "the list of your objects"];
        if (names.Length > 0) _report.Warn($"no peer has stored {string.Join(", ", names)} yet, so the new phrase "
            + "alone cannot restore that. Leave 'hhs serve' running, with a relay that has room");
    }
}
