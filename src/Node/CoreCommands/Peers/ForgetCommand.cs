using System.Text.Json.Nodes;

namespace Hhs.Node;

/// <c>hhs peers forget</c>: deletes the stored addresses of a peer or tracker, such as a relay that is gone.
internal static class ForgetCommand
{
    public static Command Make()
    {
        var peer = new Argument<string>("KEYID") { Description = "Key id of the peer or tracker, or its address KEYID@ws://HOST:PORT" };
        var command = new Command("forget", "Stop dialling a peer that your objects came from, such as a relay that is gone") { peer };
        command.SetAction(async (parsed, _) =>
        {
            var context = new CommandContext(parsed);
            var key = Keys.ParseId(parsed.GetValue(peer)!.Split('@')[0]);
            await using var node = await context.OpenOfflineAsync();
            bool wasStored = node.Peers.Forget(key);
            context.Report.Write(
                () => new JsonObject { ["done"] = "forgotten", ["keyId"] = key.ToString(), ["wasStored"] = wasStored },
                () => wasStored ? $"forgot {key}" : $"no address of {key} was stored");
            return ExitCode.Ok;
        });
        return command;
    }
}
