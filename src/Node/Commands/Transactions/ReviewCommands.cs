using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Space;

namespace Hhs.Node.Commands.Spaces;

/// <summary>Implements <c>hhs review</c>, <c>hhs explain</c> and <c>hhs seal</c>, and <c>hhs resolve</c> for spaces.</summary>
internal static class ReviewCommands
{
    public static Command Review()
    {
        var skip = new Option<int>("--skip")
        {
            Description = "How many to skip at the beginning",
            HelpName = "N",
            CustomParser = Numbers.Parser("--skip", "0 or 100", 0, int.MaxValue),
        };
        var most = new Option<int>("--most")
        {
            Description = $"How many to list at most. Default: {MostDefault}",
            HelpName = "N",
            CustomParser = Numbers.Parser("--most", "10 or 1000", 1, 1000),
            DefaultValueFactory = _ => MostDefault,
        };
        var command = new Command("review", "List the rolled-back (void) transactions of a space that wait for your decision") { skip, most };
        return SpaceCommand.On(command, async (parsed, context, space) =>
        {
            var items = await space.ReviewAsync(parsed.GetValue(skip), parsed.GetValue(most));
            var text = new ExplanationText(await space.MembersAsync());
            var contradiction = await Contradiction.FindAsync(space.Object);
            if (context.Report.Json) foreach (var item in items) context.Report.Write(() => JsonOf(item, text, contradiction), () => "");
            else if (items.Count == 0) Console.Out.WriteLine("no transaction waits for a decision");
            else
            {
                context.Report.Table(["entry", "author", "", "would do", "why not", "winners"], [.. items.Select(item => (string[])
                [
                    item.Entry.ToString(), item.Author[..Math.Min(8, item.Author.Length)],
                    ExplanationText.Fate(item.Verdict.Fate) + (item.IsFinal ? ", final" : ""),
                    string.Join("; ", ExplanationText.Done(item)), text.Reason(item),
                    string.Join(", ", item.Winners.First.Select(winner => winner.Short)),
                ])]);
                Console.Out.WriteLine("decide with 'hhs resolve SPACE ENTRY retry' or '... dismiss'; 'hhs explain SPACE ENTRY' tells more");
            }
            // In JSON mode the warning is written to standard error, because scripts expect one transaction on each output line, and the list may be empty.
            if (contradiction is not null && context.Report.Json) Failure.Warn(Console.Error, json: true, contradiction.Text);
            else if (contradiction is not null) Console.Out.WriteLine(contradiction.Text);
            return ExitCode.Ok;
        });
    }

    public static Command Explain()
    {
        var entry = SpaceCommand.Entry();
        var command = new Command("explain", "Explain why a transaction is committed (live) or rolled back (void), and whether that is final") { entry };
        return SpaceCommand.On(command, async (parsed, context, space) =>
        {
            var hash = await SpaceCommand.EntryOf(space, parsed.GetValue(entry)!);
            var account = await AccountOf(space, hash);
            var text = new ExplanationText(await space.MembersAsync());
            var contradiction = await Contradiction.FindAsync(space.Object);
            if (context.Report.Json)
            {
                var json = JsonOf(account, text, contradiction);
                json["canBeFinal"] = space.HasFinality;
                context.Report.Write(() => json, () => "");
                return ExitCode.Ok;
            }
            foreach (string line in await LinesOf(account, text, space)) Console.Out.WriteLine(line);
            if (contradiction is not null) Console.Out.WriteLine(contradiction.Text);
            return ExitCode.Ok;
        });
    }

    public static Command Seal()
    {
        var command = new Command("seal", "Make all locally stored transactions of a space final. Only its --seal-authority may do that");
        return SpaceCommand.On(command, async (_, context, space) =>
        {
            if (!space.HasFinality)
                throw new CommandException(ExitCode.Refused, "this space was made with --seal-authority none, so nothing in it is ever final");
            Write(context, await space.SealAsync(), "sealed");
            return ExitCode.Ok;
        });
    }

    /// <summary>Retries or dismisses a rolled-back transaction. Returns the new entry, and a word that describes the action.</summary>
    public static async Task<(ContentHash? Entry, string Done)> ResolveAsync(SpaceHandle space, string[] words)
    {
        if (words is not [var text, "retry" or "dismiss"])
        {
            throw CommandException.BadInput(
                "for a space, name the transaction and the decision: hhs resolve SPACE ENTRY retry (or dismiss). "
                + "'hhs review SPACE' lists them. To resolve a conflict between plain writes, write the value again with 'hhs tx'");
        }
        var transaction = await SpaceCommand.EntryOf(space, text);
        return words[1] == "retry" ? (await space.RetryAsync(transaction), "retried") : (await space.DismissAsync(transaction), "dismissed");
    }

    private static JsonObject JsonOf(Explanation account, ExplanationText text, Contradiction? contradiction)
    {
        var json = text.Json(account);
        json["contradiction"] = contradiction?.Json;
        return json;
    }

    private static async Task<List<string>> LinesOf(Explanation account, ExplanationText text, SpaceHandle space)
    {
        var lines = new List<string> { $"{account.Action}  {account.Entry}{(account.Author.Length > 0 ? $"  by {account.Author}" : "")}" };
        Line("verdict", ExplanationText.Fate(account.Verdict.Fate) + (account.Verdict.IsLive ? "" : $": {text.Reason(account)}"));
        if (account.Transaction is { } transaction) Line("answers", transaction.ToString());
        foreach (string required in text.Required(account)) Line("required", required);
        foreach (string done in ExplanationText.Done(account)) Line(account.Verdict.IsLive ? "did" : "would do", done);
        await Others("lost to", account.Winners);
        await Others("relied on", account.Lost);
        Line("final", (account.IsFinal, space.HasFinality) switch
        {
            (true, _) => "yes: only a contradiction between two seals can change it",
            (false, true) => $"no: others' changes can still change it, until {space.Create.SealAuthority} runs 'hhs seal'",
            (false, false) => "never: this space has no --seal-authority",
        });
        return lines;

        void Line(string what, string says) => lines.Add($"  {what,-11}{says}");

        async Task Others(string what, Named entries)
        {
            foreach (var entry in entries.First)
            {
                var other = await space.ExplainAsync(entry);
                Line(what, $"{entry}  {other.Action} by {other.Author}: {string.Join("; ", ExplanationText.Done(other))}");
            }
            if (entries.Count > entries.First.Count) Line(what, $"and {entries.Count - entries.First.Count} more");
        }
    }

    private static async Task<Explanation> AccountOf(SpaceHandle space, ContentHash entry)
    {
        try
        {
            return await space.ExplainAsync(entry);
        }
        catch (HhsException missing) when (missing.Why.Code == RejectCode.InvalidOperation)
        {
            throw CommandException.NotFound($"the space has no entry {entry} here: 'hhs log' lists them");
        }
    }

    private static void Write(CommandContext context, ContentHash entry, string done) =>
        context.Report.Write(() => new JsonObject { ["done"] = done, ["entry"] = entry.ToString() }, () => $"{done}  {entry}");

    private const int MostDefault = 100;
}
