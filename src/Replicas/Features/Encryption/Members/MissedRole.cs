using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Objects;

/// <summary>A query that returns true if a space with rules gives a role by an invitation, but this device's writer has joined in another way.</summary>
/// <remarks>Only a newcomer's join adds to the <c>links</c> that rules see. Managers are left out, because they open the invitations that they make.</remarks>
/// <param name="Link">The invitation's key id.</param>
/// <param name="MustBeSure">True to return false if the writer may have the role by another invitation or an appointment.</param>
internal sealed record MissedRole(string Link, bool MustBeSure) : ObjectQuery<ReplicatedSpace>
{
    /// <summary>Warns a user who may miss such a role.</summary>
    public static async Task WarnAsync(ObjectHandle space, KeyId link, CancellationToken cancel)
    {
        if (await new MissedRole(link.ToString(), MustBeSure: false).AskAsync(space, cancel).ConfigureAwait(false)) space.Host.Runtime.Warn(Message);
    }

    /// <summary>Returns the error for a user who misses such a role, or null. It comes only once, because an app may join at each start.</summary>
    public static async Task<string?> DescribeAsync(ObjectHandle space, KeyId link, CancellationToken cancel)
    {
        if (!await new MissedRole(link.ToString(), MustBeSure: true).AskAsync(space, cancel).ConfigureAwait(false)) return null;
        return await space.WithNotesAsync(notes => notes.Host.EnterStoreAsync(() => Task.FromResult(ReportOnce(notes.Host.Journal)))).ConfigureAwait(false);

        string? ReportOnce(IJournal journal)
        {
            var (key, value) = (StoreKeys.MissedRole + space.Root, link.Hash.ToBytes());
            if (journal.TryGetSetting(key, out var reported) && reported.Span.SequenceEqual(value)) return null;
            journal.PutSetting(key, value);
            return Message;
        }
    }

    internal override object AnswerFor(ReplicatedSpace target, DagVersion at)
    {
        if (RuledSpace.Of(target) is not { OwnAuthor: { } own } space || own.Links.Contains(Link)) return false;
        var rules = space.RulesAt(at);
        if (!rules.Text.Contains("links", StringComparison.Ordinal) || !IsNamed(Link)) return false;
        return !MustBeSure || !own.Links.Append(own.Person).Any(IsNamed);

        bool IsNamed(string id) => rules.Text.Contains(id, StringComparison.Ordinal) || rules.Maps.Keys.Any(map => space.MapAt(map, at)?[id] is not null);
    }

    private async Task<bool> AskAsync(ObjectHandle space, CancellationToken cancel)
    {
        if (await space.StatusAsync(cancel).ConfigureAwait(false) is not { TypeId: RuledSpaceType.Id, Access: MemberAccess.Write }) return false;
        try
        {
            return await space.AskAsync<bool>(this, null, cancel).ConfigureAwait(false);
        }
        catch (HhsException unknown) when (unknown.Why.Code == RejectCode.Unsupported)
        {
            return false;   // The space runs on a cluster node of an earlier release.
        }
    }

    private const string Message = "you are a member already, and an invitation gives its role only to a newcomer: if you lack that role, ask a manager";
}
