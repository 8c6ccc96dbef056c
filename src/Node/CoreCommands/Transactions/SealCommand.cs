using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;
using Hhs.Node.Commands.Members;
using Hhs.Node.Commands.Nodes;

namespace Hhs.Node.Commands.Spaces;

/// <summary><c>hhs seal</c>: makes the stored transactions of a space final, or appoints the device that does so.</summary>
internal static class SealCommand
{
    public static Command Make()
    {
        var target = SpaceCommand.Target();
        var appoint = new Option<bool>("--appoint") { Description = "In a space with rules, make this device the sealer. Asks for an owner's recovery phrase" };
        var device = new Option<string>("--device") { Description = "With --appoint: another device, as 'hhs members' shows it", HelpName = "KEYID" };
        var force = new Option<bool>("--force") { Description = "With --appoint: even if this device cannot decrypt the sealer's latest entries" };
        var peer = KnownPeers.Option();
        var command = new Command("seal", "Make all locally stored transactions of a space final. Only its sealer (--seal-authority) may do that")
        {
            target, appoint, device, force, peer,
        };
        command.SetAction(async (parsed, cancel) =>
        {
            var (context, name, peers) = (new CommandContext(parsed), parsed.GetValue(target)!, parsed.GetValue(peer)!);
            KeyId? sealer = parsed.GetValue(device) is { } key ? Keys.ParseId(key) : null;
            if (parsed.GetValue(appoint)) await AppointAsync(context, name, sealer, parsed.GetValue(force), peers, cancel);
            else if (sealer is not null) throw CommandException.BadInput("--device needs --appoint");
            else if (parsed.GetValue(force)) throw CommandException.BadInput("--force needs --appoint");
            else if (!await TrySealWithoutRulesAsync(context, name, peers)) await SealWithRulesAsync(context, name, peers, cancel);
            return ExitCode.Ok;
        });
        return command;
    }

    // Returns false for a space with rules, which must sync first.
    private static async Task<bool> TrySealWithoutRulesAsync(CommandContext context, string target, string[] peers)
    {
        await using var store = await context.OpenStoredAsync();
        var handle = await ObjectCommand.OpenAsync(store, target, null);
        NotForGroups.Seal.Check(store.Journal, handle.Root);
        if (handle.TypeId == RuledSpaceType.Id) return false;
        if (handle.TypeId != SpaceType.Id) throw TypeNames.WrongTypeError(handle, "seal", "space");
        if (peers.Length > 0) throw CommandException.BadInput("--peer is for a space with rules: sync this one first, with 'hhs join'");
        var space = await SpaceCommand.OpenAsync(handle);
        if (!space.HasFinality)
            throw new CommandException(ExitCode.Refused, "this space was made with --seal-authority none, so nothing in it is ever final");
        Write(context, await space.SealAsync(), "sealed");
        return true;
    }

    private static async Task SealWithRulesAsync(CommandContext context, string target, string[] peers, CancellationToken cancel)
    {
        await using var sync = await RemovalSync.BeginAsync(context, target, peers, cancel);
        Write(context, await sync.Object.ApplyAsync(new SpaceMessages.Write(SpacePayloads.Seal), cancel), "sealed");
        await sync.EndAsync("this seal contradicts any that this store has lost, for example by a restore from a backup");
    }

    private static async Task AppointAsync(CommandContext context, string target, KeyId? device, bool isForced, string[] peers, CancellationToken cancel)
    {
        if (ObjectCommand.IsGroup(context, target)) throw NotForGroups.Seal.Error;
        var phraseKey = RecoveryPhraseInput.ReadPhrase(context.Report);
        await using var sync = await RemovalSync.BeginAsync(context, target, peers, cancel);
        var appointment = new SealerAppointment(sync.Object) { IsForced = isForced };
        var entry = await appointment.WriteAsync(phraseKey, device, cancel);
        await appointment.SendAsync(cancel);
        var sealer = await sync.Object.SealerAsync(cancel);
        Write(context, entry, $"{(sealer.IsThisDevice ? "this device" : $"the device {sealer.Device}")} is the sealer");
        await sync.EndAsync("the seals that had not arrived here yet stop counting");
    }

    private static void Write(CommandContext context, ContentHash entry, string done) =>
        context.Report.Write(() => new JsonObject { ["done"] = done, ["entry"] = entry.ToString() }, () => $"{done}  {entry}");
}
