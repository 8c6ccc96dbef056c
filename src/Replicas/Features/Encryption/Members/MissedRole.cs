using Hhs.Actors.Node;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Objects;

/// <summary>A query that returns true if a space with rules gives a role by an invitation, but this device's writer has joined in another way.</summary>
/// <remarks>Only a newcomer's join adds to the <c>links</c> that rules see. Managers are left out, because they open the invitations that they make.</remarks>
/// <param name="Link">The invitation's key id.</param>
internal sealed record MissedRole(string Link) : ObjectQuery<ReplicatedSpace>
{
    /// <summary>Returns the message for a user who misses such a role, or null.</summary>
    public static async Task<string?> DescribeAsync(ObjectHandle space, KeyId link, CancellationToken cancel)
    {
        if (await space.StatusAsync(cancel).ConfigureAwait(false) is not { TypeId: RuledSpaceType.Id, Access: MemberAccess.Write }) return null;
        if (!await space.AskAsync<bool>(new MissedRole(link.ToString()), null, cancel).ConfigureAwait(false)) return null;
        return "you are a member already, and an invitation gives its role only to a newcomer: ask a manager for that role, and open the space by its name";
    }

    internal override object AnswerFor(ReplicatedSpace target, DagVersion at)
    {
        if (RuledSpace.Of(target) is not { OwnAuthor: { } own } space || own.Links.Contains(Link)) return false;
        var rules = space.RulesAt(at);
        if (!rules.Text.Contains("links", StringComparison.Ordinal)) return false;
        return rules.Text.Contains(Link, StringComparison.Ordinal) || rules.Maps.Keys.Any(map => space.MapAt(map, at)?[Link] is not null);
    }
}
