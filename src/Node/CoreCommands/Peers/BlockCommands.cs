using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <c>hhs block</c> and <c>hhs unblock</c>: refuse a peer's connections, or accept them again.
internal static class BlockCommands
{
    public static Command Block() =>
        WithAction(new Command("block", "Block a peer: close its connections, and refuse new ones"), "blocked", BlockAsync);

    public static Command Unblock() => WithAction(new Command("unblock", "Accept a blocked peer again"), "unblocked", UnblockAsync);

    private static async Task<string> BlockAsync(HhsNode node, KeyId key)
    {
        if (key == node.KeyId) throw CommandException.BadInput($"{key} is the key of this node: 'hhs peers' shows the keys of others");
        await PeerKeys.RejectUserKeysAsync(node, [key]);
        node.Peers.Block(key);
        return $"blocked {key}";
    }

    private static Task<string> UnblockAsync(HhsNode node, KeyId key)
    {
        string[] blocked = [.. node.Journal.Settings(StoreKeys.Blocked).Select(setting => setting.Key[StoreKeys.Blocked.Length..])];
        node.Peers.Unblock(key);
        return Task.FromResult(blocked.Contains(key.ToString()) ? $"unblocked {key}"
            : $"{key} was not blocked{(blocked.Length == 0 ? "" : $"; still blocked: {string.Join(", ", blocked)}")}");
    }

    private static Command WithAction(Command command, string done, Func<HhsNode, KeyId, Task<string>> action)
    {
        var keyArgument = new Argument<string>("KEYID") { Description = "Key id (or public key), as 'hhs peers' shows it" };
        command.Arguments.Add(keyArgument);
        command.SetAction(async (parsed, _) =>
        {
            var context = new CommandContext(parsed);
            var key = Keys.ParseId(parsed.GetValue(keyArgument)!);
            await using var node = await context.OpenOfflineAsync();
            bool wasBlocked = node.Journal.TryGetSetting(StoreKeys.Blocked + key, out var _);
            string message = await action(node, key);
            context.Report.Write(() => new JsonObject { ["done"] = done, ["keyId"] = key.ToString(), ["wasBlocked"] = wasBlocked }, () => message);
            return ExitCode.Ok;
        });
        return command;
    }
}
