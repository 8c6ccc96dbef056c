using System.CommandLine;
using System.Diagnostics;
using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Parts;
using Hhs.Model.Hashing;
using Hhs.Node.Output;
using Hhs.Sql;
using Hhs.Sql.Postgres;

namespace Hhs.Node.Commands.Parts;

/// <summary><c>hhs drop</c>: deletes an object from this node, or the part of one that is here.</summary>
internal static class DropCommand
{
    public static Command Make()
    {
        var target = ObjectCommand.Target();
        var whole = new Option<bool>("--whole") { Description = "Also delete a full copy" };
        var lose = new Option<bool>("--lose-changes") { Description = "Delete it even if no connected peer has all your changes. Those are then lost" };
        var command = new Command("drop", "Delete an object from this device. Peers keep their copies; 'hhs join' gets it again") { target, whole, lose };
        command.SetAction(async (parsed, cancel) =>
        {
            var context = new CommandContext(parsed);
            await using var node = await context.OpenOfflineAsync();
            string name = parsed.GetValue(target)!;
            var id = new ObjectNames(node.Journal).Resolve(name);
            var stored = new StoredPart(node.Journal, id);
            bool isPart = stored.Terms is not null, mayLose = parsed.GetValue(lose);
            if (isPart)
            {
                if (stored.Head is not null && !mayLose) await RequireConfirmedAsync(node, id, cancel);
                await node.DropPartAsync(id, cancel);
            }
            else if (!node.Journal.Contains(id, id))   // a part that was dropped leaves its name, by which it is joined again
            {
                if (!parsed.GetValue(whole))
                    throw CommandException.NotFound($"only the name '{name}' is left here: 'hhs drop {name} --whole' frees it");
                await node.DropAsync(id, cancel);
            }
            else
            {
                if (!parsed.GetValue(whole))
                    throw new CommandException(ExitCode.Refused, $"'{name}' is a full copy: add --whole to delete it from this node");
                if (!mayLose && !await HasTakerAsync(node, id, cancel))
                {
                    throw new CommandException(ExitCode.Refused,
                        $"no connected peer has all of '{name}', so this may be the last copy. "
                        + "Sync with a peer first, or add --lose-changes to delete it anyway");
                }
                await node.DropAsync(id, cancel);
            }
            context.Report.Write(
                () => new JsonObject { ["dropped"] = id.ToString() },
                () => isPart ? $"dropped the partial copy of {id}" : $"deleted '{name}' from this node; peers that have it keep it");
            await WarnOfTablesAsync(context.Report, node, id);
            return ExitCode.Ok;
        });
        return command;
    }

    private static async Task RequireConfirmedAsync(HhsNode node, ContentHash id, CancellationToken cancel)
    {
        var handle = await node.OpenAsync(id, cancel);
        if ((await handle.StatusAsync(cancel)).Part is not { Unconfirmed: > 0 and var count }) return;
        throw new CommandException(ExitCode.Refused,
            $"{count} of your changes are not confirmed by a peer yet. 'hhs join {id} --peer ... --until-synced' sends them; --lose-changes discards them");
    }

    private static async Task WarnOfTablesAsync(Report report, HhsNode node, ContentHash id)
    {
        await using var files = KeptFiles.Of(node);
        foreach (var (path, table) in files.TablesOf(id))
        {
            string from = PostgresAddress.Argument(path);
            Failure.Warn(Console.Error, report.Json, $"its rows are still in {from}: 'hhs tables drop {table} --from {from}' deletes them");
        }
    }

    // An object that slept has to be woken first, and peers then say what they have.
    private static async Task<bool> HasTakerAsync(HhsNode node, ContentHash id, CancellationToken cancel)
    {
        var handle = await node.OpenAsync(id, cancel);
        bool isConnected = (await node.PeersAsync(cancel)).Count > 0;
        for (var waited = Stopwatch.StartNew(); ; await Task.Delay(Often, cancel))
        {
            if (await handle.ProgressAsync(cancel) is { Peers: > 0, Untaken: 0 }) return true;
            if (!isConnected || waited.Elapsed > PeersSpeakWithin) return false;
        }
    }

    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan PeersSpeakWithin = TimeSpan.FromSeconds(3);
}
