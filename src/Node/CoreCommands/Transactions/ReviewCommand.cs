using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Space;

namespace Hhs.Node.Commands.Spaces;

/// <summary>
/// Implements the commands that inspect and finalize the transactions of a space: <c>hhs review</c>, <c>hhs explain</c>, <c>hhs seal</c>
/// and <c>hhs resolve</c>.
/// </summary>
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
        var limit = new Option<int>("--most")
        {
            Description = $"How many to list at most. Default: {LimitDefault}",
            HelpName = "N",
            CustomParser = Numbers.Parser("--most", "10 or 1000", 1, 1000),
            DefaultValueFactory = _ => LimitDefault,
        };
        var command = new Command("review", "List the rolled-back (void) transactions of a space that wait for your decision") { skip, limit };
        return SpaceCommand.On(command, async (parsed, context, space) =>
        {
            var items = await space.ReviewAsync(parsed.GetValue(skip), parsed.GetValue(limit));
            var text = new ExplanationText(await space.MembersAsync());
            var contradiction = await SealContradiction.FindAsync(space.Object);
            if (context.Report.Json) foreach (var item in items) context.Report.Write(() => JsonOf(item, text, contradiction), () => "");
            else if (items.Count == 0) Console.Out.WriteLine("no transaction waits for a decision");
            else
            {
                context.Report.Table(["entry", "author", "", "would do", "why not", "winners"], [.. items.Select(item => (string[])
                [
                    item.Entry.ToString(), item.Author[..Math.Min(8, item.Author.Length)],
                    ExplanationText.Fate(item.Verdict.Fate) + (item.IsFinal ? ", final" : ""),
                    string.Join("; ", ExplanationText.Operations(item)), text.Reason(item),
                    string.Join(", ", item.Winners.First.Select(winner => winner.Short)),
                ])]);
                Console.Out.WriteLine("decide with 'hhs resolve SPACE ENTRY retry' or '... dismiss'; 'hhs explain SPACE ENTRY' tells more");
            }
            // With --json, scripts expect only transactions on standard output, so the warning goes to standard error.
            // Each transaction's JSON has the warning too, but that is no help if the list is empty.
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
            var explanation = await ExplainEntryAsync(space, hash);
            var text = new ExplanationText(await space.MembersAsync());
            var contradiction = await SealContradiction.FindAsync(space.Object);
            if (context.Report.Json)
            {
                var json = JsonOf(explanation, text, contradiction);
                json["canBeFinal"] = space.HasFinality;
                context.Report.Write(() => json, () => "");
                return ExitCode.Ok;
            }
            foreach (string line in await LinesOf(explanation, text, space)) Console.Out.WriteLine(line);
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

    private static JsonObject JsonOf(Explanation explanation, ExplanationText text, SealContradiction? contradiction)
    {
        var json = text.Json(explanation);
        json["contradiction"] = contradiction?.Json;
        return json;
    }

    private static async Task<List<string>> LinesOf(Explanation explanation, ExplanationText text, SpaceHandle space)
    {
        var lines = new List<string> { $"{explanation.Action}  {explanation.Entry}{(explanation.Author.Length > 0 ? $"  by {explanation.Author}" : "")}" };
        Line("verdict", ExplanationText.Fate(explanation.Verdict.Fate) + (explanation.Verdict.IsLive ? "" : $": {text.Reason(explanation)}"));
        if (explanation.Transaction is { } transaction) Line("answers", transaction.ToString());
        foreach (string required in text.Preconditions(explanation)) Line("required", required);
        foreach (string done in ExplanationText.Operations(explanation)) Line(explanation.Verdict.IsLive ? "did" : "would do", done);
        await AddRelatedAsync("lost to", explanation.Winners);
        await AddRelatedAsync("relied on", explanation.Lost);
        Line("final", (explanation.IsFinal, space.HasFinality) switch
        {
            (true, _) => "yes: only a contradiction between two seals can change it",
            (false, true) => $"no: others' changes can still change it, until {space.Create.SealAuthority} runs 'hhs seal'",
            (false, false) => "never: this space has no --seal-authority",
        });
        return lines;

        void Line(string label, string value) => lines.Add($"  {label,-11}{value}");

        async Task AddRelatedAsync(string label, Named entries)
        {
            foreach (var entry in entries.First)
            {
                var other = await space.ExplainAsync(entry);
                Line(label, $"{entry}  {other.Action} by {other.Author}: {string.Join("; ", ExplanationText.Operations(other))}");
            }
            if (entries.Count > entries.First.Count) Line(label, $"and {entries.Count - entries.First.Count} more");
        }
    }

    private static async Task<Explanation> ExplainEntryAsync(SpaceHandle space, ContentHash entry)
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

    private const int LimitDefault = 100;
}
