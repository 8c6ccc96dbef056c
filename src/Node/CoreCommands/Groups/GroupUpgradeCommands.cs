using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Groups;

namespace Hhs.Node;

/// <c>hhs group upgrade</c> and <c>hhs group copy</c>: found a group with the items of a space with rules, or of another group.
internal static class GroupUpgradeCommands
{
    public static Command Upgrade()
    {
        var name = new Argument<string>("NAME") { Description = "Name of a space with rules that you own" };
        var (sealer, peer) = (GroupOptions.Sealer(SealerByDefault), KnownPeers.Option());
        var command = new Command("upgrade", "Turn a space with rules into a group. Its members follow by themselves") { name, sealer, peer };
        command.SetAction((parsed, cancel) =>
        {
            var (space, chosen) = (parsed.GetValue(name)!, GroupOptions.ParseSealer(parsed.GetValue(sealer)));
            string[] peers = GroupOptions.PeersWith(parsed.GetValue(peer)!, chosen);
            return RunAsync(new(parsed), space, space, peers, groups => groups.UpgradeAsync(space, chosen, cancel), cancel);
        });
        return command;
    }

    public static Command Copy()
    {
        var name = new Argument<string>("NAME") { Description = "Name of a group that you manage, or of a space with rules" };
        var newName = new Argument<string>("NEW-NAME") { Description = "Name of the new group" };
        var (sealer, peer) = (GroupOptions.Sealer(SealerByDefault), KnownPeers.Option());
        var command = new Command("copy", "Found a group with the rules and items of one whose owners are gone") { name, newName, sealer, peer };
        command.SetAction((parsed, cancel) =>
        {
            var (from, to, chosen) = (parsed.GetValue(name)!, parsed.GetValue(newName)!, GroupOptions.ParseSealer(parsed.GetValue(sealer)));
            string[] peers = GroupOptions.PeersWith(parsed.GetValue(peer)!, chosen);
            return RunAsync(new(parsed), from, to, peers, groups => groups.CopyAsync(from, to, chosen, cancel), cancel);
        });
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, string source, string name, string[] peers, Func<DeviceGroups, Task<ObjectHandle>> found, CancellationToken cancel)
    {
        if (!context.HasStore) throw CommandException.NotFound($"there is no store in {context.DataDirectory}: give another --data");
        await using var node = await KnownPeers.StartAsync(context, journal => [new ObjectNames(journal).Resolve(source)], peers, cancel);
        var known = SealerContact.RememberedPeersOf(node, new ObjectNames(node.Journal).Resolve(source)).Concat(context.Settings.Peers);
        var group = await found(new(node.Device) { ConfiguredPeers = [.. Peers.Parse(peers).Concat(known).Select(peer => new KeyId(peer.KeyId)).Distinct()] });
        var status = await new GroupHandle(group).StatusAsync(cancel);
        var unsent = await KnownPeers.SendToPeersAsync(node, [group.Id]);
        context.Report.Write(
            () => new JsonObject { ["id"] = group.Id.ToString(), ["name"] = name, ["sealer"] = status.Sealer },
            () => $"{group.Id}  {name}  (group, sealed by {GroupText.SealerOf(status)})");
        if (unsent.Count > 0) context.Report.Warn($"no peer has the group yet. {SealerContact.HowToSend(name)}");
        return ExitCode.Ok;
    }

    private const string SealerByDefault = "the relay that it syncs with, or else this device";
}
