using Hhs.Actors.Node;
using Hhs.Groups;

namespace Hhs.Node;

/// <summary>The phrases about a group's status that several commands print.</summary>
internal static class GroupText
{
    public static string SealerOf(GroupStatus status) => status.IsSealer ? "this device" : status.Sealer;

    /// <summary>Returns the troubles to warn of. Closed invitations are left out, because they harm nothing, and can last for ever.</summary>
    /// <remarks>So is an absent sealer, because each command that needs the sealer has its own advice for that.</remarks>
    public static string[] WarningsOf(GroupStatus status) =>
    [
        .. status.Troubles.Where(trouble => trouble.Kind is not (GroupTroubleKind.LinksClosed or GroupTroubleKind.SealerAway))
            .Select(trouble => Report.Visible(trouble.Text)),
    ];

    /// <summary>Returns true if the sealer waits after a restore. That can take days, so no command waits for a seal then.</summary>
    public static bool IsWaiting(GroupStatus status) => status.Troubles.Any(trouble => trouble.Kind == GroupTroubleKind.Waiting);

    /// <summary>Returns the start of a sentence, such as "2 requests are".</summary>
    public static string RequestsAre(int count) => count == 1 ? "1 request about members is" : $"{count} requests about members are";

    /// <summary>Returns the start of a sentence, such as "2 writes are".</summary>
    public static string WritesAre(int count) => count == 1 ? "1 write is" : $"{count} writes are";

    /// <summary>Returns the reason why this device has none of a group's items.</summary>
    public static string WhyNotReady(GroupStatus status, string target) => status.Access < MemberAccess.Read
        ? "end-to-end encrypted: this device is no member. If the group is yours, run 'hhs device add' with your recovery phrase"
        : $"not here yet: run 'hhs sync {target}'";
}
