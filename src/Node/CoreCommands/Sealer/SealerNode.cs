using Hhs.Actors.Journal;
using Hhs.Actors.LocalDevice;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model.Types.Groups;
using Hhs.Model.Types.Ruled;
using Hhs.Node.Control;
using Hhs.Protocols.Invitation;

namespace Hhs.Node.Commands.Nodes;

/// <summary>Starts the node of <c>hhs sealer</c>, which only dials out. Only the first start needs a valid link and a network.</summary>
/// <param name="context">The command's context.</param>
/// <param name="configured">The settings, with those of the command line.</param>
/// <param name="commands">Runs the commands that other processes forward.</param>
/// <param name="invitation">The invitation in the app's link, or null.</param>
internal sealed class SealerNode(CommandContext context, HhsSettings configured, StoreCommands commands, ObjectInvitation? invitation)
{
    public static ObjectInvitation ParseLink(string text)
    {
        if (!Invitations.LooksLikeInvitation(text)) throw CommandException.BadInput("that link contains no invitation (hhs:...): copy all of it, in quotes");
        var invitation = Invitations.Parse(text);
        if (invitation.TypeName == GroupType.Id) throw NotForGroups.Sealer.Error;
        return invitation.Link is null ? throw CommandException.BadInput("that invitation gives no access: a sealer needs one to write") : invitation;
    }

    /// <summary>Returns the space to seal. Throws if the folder has other objects, because the group's relay would get those too.</summary>
    public ContentHash FindSpace()
    {
        var ids = context.HasStore ? context.Read(ListedObjects) : [];
        if (ids.Count == 1 && ObjectCommand.IsGroup(context, $"{ids.Single()}")) throw NotForGroups.Sealer.Error;
        if (invitation is not null) ids.Add(invitation.Object);
        return ids.Count switch
        {
            0 => throw CommandException.NotFound($"there is no sealer in {context.DataDirectory}: run 'hhs sealer LINK' with your app's invitation link"),
            1 => ids.Single(),
            _ => throw CommandException.BadInput($"{context.DataDirectory} has other objects, and each sealer needs its own folder: add --data DIR"),
        };
    }

    /// <summary>Joins the space unless this device has done so, and runs <paramref name="work"/> on the node.</summary>
    public Task RunAsync(Func<HhsNode, ObjectHandle, Task> work, CancellationToken cancel)
    {
        var id = FindSpace();
        var settings = WithPeersOf(invitation ?? context.Read(journal => new StoredInviters(journal).Of(id)), configured);
        return SyncNode.RunAsync(context, settings, commands, id, [], async syncNode =>
        {
            var (node, timeout) = (syncNode.Node, syncNode.NewTimeout(joined: id));
            if (invitation is not null) InvitationRedeemer.RequireUnexpired(invitation, node.Journal, TimeProvider.System.GetUtcNow());
            var space = await JoinCommand.OpenAsync(node, id, null, timeout, cancel);
            JoinCommand.SaveInviters(node, space, settings);
            if (invitation?.Link is { } secret && NeedsInvitation(await space.StatusAsync(cancel)))
                await AccessInvitationJoin.JoinAsync(context.Report, syncNode, space, secret, timeout, cancel);
            syncNode.EndProgressLine();

            var status = await space.StatusAsync(cancel);
            RequireJoined(status);
            if (status.Access >= MemberAccess.Write) await SealerName.WriteIfMissingAsync(node, space, context.Report, cancel);
            await work(node, space);
        });
    }

    private static HashSet<ContentHash> ListedObjects(IJournal journal) =>
        [.. journal.ReplicatedObjects().Select(one => one.ObjectId).Except(UnlistedObjects.In(journal))];

    private static HhsSettings WithPeersOf(ObjectInvitation? source, HhsSettings settings)
    {
        var peers = settings.Peers.Union(source is null ? [] : ObjectInvitations.PeersOf(source)).ToList();
        if (peers.Count == 0) throw CommandException.BadInput("the sealer has no address to dial: give it a link that names the group's relay");
        return settings with { Peers = peers, Listen = [], Via = [], Lan = false, IsLanForbidden = true };
    }

    // No invitation admits a removed person again.
    private static bool NeedsInvitation(ObjectProtocol.Status status) =>
        status.Access < MemberAccess.Write && status.End?.Cause != AccessEnd.Causes.PersonRemoved;

    /// <summary>Throws unless this device is, or has been, a member of a space with rules.</summary>
    public static void RequireJoined(ObjectProtocol.Status status)
    {
        if (status.End is not null) return;
        if (status.Access == MemberAccess.None)
            throw new CommandException(ExitCode.Refused, "this device has not joined a space: run 'hhs sealer LINK' with a new invitation link");
        if (status.TypeId != RuledSpaceType.Id)
            throw new CommandException(ExitCode.Refused, "this device cannot read the object as a space with rules, so it has nothing to seal");
    }
}
