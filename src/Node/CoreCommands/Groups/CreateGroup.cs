using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Groups;
using Hhs.Replicas;

namespace Hhs.Node;

/// <c>hhs create group NAME</c>: founds a group. It needs no network, even if a relay is the sealer.
internal static class CreateGroup
{
    public static Command Make()
    {
        var name = new Argument<string>("NAME") { Description = "Name of the group on this device. Peers know it by its id" };
        var rules = Options.Path("--rules", "FILE", "A JSON file of maps, and of rules that every member's device enforces");
        var text = new Option<string?>("--rules-content") { Hidden = true };
        var sealer = GroupOptions.Sealer();
        var command = new PreparedCommand("group", Description, RulesFile.Pass(rules, text)) { name, rules, text, sealer };
        command.SetAction((parsed, cancel) => RunAsync(
            new(parsed),
            parsed.GetValue(name)!,
            parsed.GetValue(text) ?? throw CommandException.BadInput("a group needs rules: add --rules FILE. 'hhs --help' has an example"),
            GroupOptions.ParseSealer(parsed.GetValue(sealer)),
            cancel));
        return command;
    }

    private static async Task<int> RunAsync(CommandContext context, string name, string rules, string? sealer, CancellationToken cancel)
    {
        await using var node = await context.StartOfflineAsync();
        new ObjectNames(node.Journal).RequireFree(name, await FindUnfinishedAsync(node, name, cancel));
        var group = await new DeviceGroups(node.Device).FoundOrOpenAsync(name, rules, sealer ?? $"{node.KeyId}", cancel);
        if (!node.Journal.Contains(group.Id, group.Id))
            throw new CommandException(ExitCode.Refused, $"another device of yours has an object '{name}': choose another name");

        var status = await new GroupHandle(group).StatusAsync(cancel);
        context.Report.Write(
            () => new JsonObject { ["id"] = group.Id.ToString(), ["name"] = name, ["type"] = GroupType.Id, ["private"] = true, ["sealer"] = status.Sealer },
            () => $"{group.Id}  {name}  (group, sealed by {GroupText.SealerOf(status)})");
        if (CreateOptions.RecoveryWarning(new(node.Journal, node.Identity)) is { } warning) context.Report.Warn(warning);
        return ExitCode.Ok;
    }

    // An interrupted command can leave a named group without rules. Repeating the command finishes that group.
    private static async Task<ContentHash?> FindUnfinishedAsync(HhsNode node, string name, CancellationToken cancel)
    {
        if (!new LocalNames(node.Journal).TryFind(name, out var id) || !StoredGroups.IsGroup(node.Journal, id)) return null;
        var status = await new GroupHandle(await node.OpenAsync(id, cancel)).StatusAsync(cancel);
        return status is { Access: MemberAccess.Own, IsReady: false } ? id : null;
    }

    private const string Description = "Create a group: encrypted maps with rules, whose relay makes writes final without reading them. You are its owner";
}
