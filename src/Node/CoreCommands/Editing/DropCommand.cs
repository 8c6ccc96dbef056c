using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Replicas;
using Hhs.Sql;

namespace Hhs.Node;

/// <c>hhs drop</c>: deletes the full or partial copy of an object from this node.
internal static class DropCommand
{
    public static Command Make()
    {
        var target = ObjectCommand.ObjectArgument();
        var whole = new Option<bool>("--whole") { Description = "Also delete a full copy" };
        var lose = new Option<bool>("--lose-changes") { Description = "Delete it even if no connected peer has all changes and files. Those are then lost" };
        var command = new Command("drop", "Delete an object from this device. Peers keep their copies; 'hhs join' gets it again") { target, whole, lose };
        command.SetAction(async (parsed, cancel) =>
        {
            var context = new CommandContext(parsed);
            await using var node = await context.OpenOfflineAsync();
            string name = parsed.GetValue(target)!;
            var id = new ObjectNames(node.Journal).Resolve(name);
            bool isPart = new StoredPart(node.Journal, id).Terms is not null;
            if (isPart)
            {
                await RequireNoLossAsync($"'hhs join {id} --peer ... --until-synced' sends changes, and 'hhs serve' connects to peers");
                await node.Parts.DropAsync(id, cancel);
            }
            // The store has the object's name, but no data. An earlier drop of a partial copy leaves the name behind, so that the user can join again.
            else if (!node.Journal.Contains(id, id))
            {
                if (!parsed.GetValue(whole))
                    throw CommandException.NotFound($"only the name '{name}' is left here: 'hhs drop {name} --whole' frees it");
                await node.Objects.DropAsync(id, cancel);
            }
            else
            {
                if (!parsed.GetValue(whole))
                    throw new CommandException(ExitCode.Refused, $"'{name}' is a full copy: add --whole to delete it from this node");
                await RequireNoLossAsync("Sync with a peer first, and leave 'hhs serve' running");
                await node.Objects.DropAsync(id, cancel);
            }
            context.Report.Write(
                () => new JsonObject { ["dropped"] = id.ToString() },
                () => isPart ? $"dropped the partial copy of {id}" : $"deleted '{name}' from this node; peers that have it keep it");
            await WarnOfTablesAsync(context.Report, node, id);
            return ExitCode.Ok;

            async Task RequireNoLossAsync(string advice)
            {
                if (!parsed.GetValue(lose) && await node.Device.LossByDropAsync(id, cancel) is { } loss)
                    throw new CommandException(ExitCode.Refused, $"{loss}. {advice}; --lose-changes deletes '{name}' anyway");
            }
        });
        return command;
    }

    private static async Task WarnOfTablesAsync(Report report, HhsNode node, ContentHash id)
    {
        await using var files = RegisteredDatabases.Of(node);
        foreach (var (path, table) in files.TablesOf(id))
        {
            string from = PostgresAddress.Argument(path);
            report.Warn($"its rows are still in {from}: 'hhs tables drop {table} --from {from}' deletes them");
        }
    }
}
