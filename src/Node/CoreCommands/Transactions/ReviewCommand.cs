using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary><c>hhs review</c>: lists the rolled-back transactions of a space. It also has the part of <c>hhs resolve</c> that decides them.</summary>
internal static class ReviewCommand
{
    public static Command Make()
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
            CustomParser = Numbers.Parser("--most", "10 or 1000", 1, LimitMax),
            DefaultValueFactory = _ => LimitDefault,
        };
        var command = new Command("review", "List the rolled-back transactions of a space that wait for your decision") { skip, limit };
        return SpaceCommand.On(command, async (parsed, context, space, store) =>
        {
            var items = await space.ReviewAsync(parsed.GetValue(skip), parsed.GetValue(limit));
            var text = new ExplanationText(await space.MembersAsync());
            var contradiction = await SealContradiction.FindAsync(space.Object);
            if (context.Report.Json)
            {
                foreach (var item in items) context.Report.Write(() => ExplainCommand.JsonOf(item, text, contradiction), () => "");
            }
            else if (items.Count == 0) Console.Out.WriteLine("no transaction waits for a decision");
            else
            {
                context.Report.Table(["entry", "author", "state", "would do", "why not", "winners"], [.. items.Select(item => (string[])
                [
                    item.Entry.ToString(), item.Author[..Math.Min(8, item.Author.Length)],
                    ExplanationText.State(item),
                    string.Join("; ", ExplanationText.Operations(item)), text.Reason(item),
                    string.Join(", ", item.Winners.First.Select(winner => winner.Short)),
                ])]);
                Console.Out.WriteLine("decide with 'hhs resolve NAME ENTRY retry' or '... dismiss'; 'hhs explain NAME ENTRY' tells more");
                if (space.HasFinality && items.Any(item => !item.IsFinal))
                    Console.Out.WriteLine("dismiss or repeat a transaction only when its rollback is final, because it can count again until then");
            }
            OwnRollbacks.RecordShown(store.Journal, space.Id, items);
            await WarnAsync(space, new RollbackMessages.GetNotices(), context.Report);
            // With --json, scripts expect only transactions on standard output, so the warning goes to standard error.
            // Each transaction's JSON has the warning too, but that is no help if the list is empty.
            if (contradiction is not null && context.Report.Json) Failure.Warn(Console.Error, json: true, contradiction.Text);
            else if (contradiction is not null) Console.Out.WriteLine(contradiction.Text);
            return ExitCode.Ok;
        });
    }

    /// <summary>Retries or dismisses a rolled-back transaction. Returns the new entry, and a word that describes the action.</summary>
    public static async Task<(ContentHash? Entry, string Done)> ResolveAsync(SpaceHandle space, string[] words, Report report)
    {
        if (words is not [var text, "retry" or "dismiss"])
        {
            throw CommandException.BadInput(
                "name the transaction and the decision: hhs resolve NAME ENTRY retry (or dismiss). "
                + "'hhs review NAME' lists them. To resolve a conflict between plain writes, write the value again with 'hhs tx'");
        }
        var transaction = await SpaceCommand.EntryOf(space, text);
        if (words[1] == "retry") return (await space.RetryAsync(transaction), "retried");
        var dismissal = await space.DismissAsync(transaction);
        await WarnOfRollbacksAsync(space, dismissal, report);
        return (dismissal, "dismissed");
    }

    /// <summary>Warns if a new entry dismisses or repeats a transaction whose rollback is not final. The object's own warning goes to a node's log.</summary>
    public static Task WarnOfRollbacksAsync(SpaceHandle space, ContentHash written, Report report) =>
        WarnAsync(space, new RollbackMessages.GetWarnings(written), report);

    private static async Task WarnAsync(SpaceHandle space, IObjectQuery warnings, Report report)
    {
        try
        {
            foreach (string warning in await space.Object.AskAsync<string[]>(warnings)) report.Warn(warning);
        }
        catch (HhsException failure)   // The command has done its work, and must not look failed.
        {
            report.Warn($"rolled-back transactions could not be checked: {failure.Message}");
        }
    }

    public const int LimitMax = 1000;
    private const int LimitDefault = 100;
}
