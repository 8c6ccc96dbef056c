using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>Tells apart the two reasons why a device cannot read a private object. The first needs a manager, and the second only time.</summary>
/// <remarks>The object itself answers <see cref="LocalObject.NoReadAccess"/> for both.</remarks>
internal static class AccessErrors
{
    /// <summary>Returns true if a refusal means that this device cannot decrypt the object, for either reason.</summary>
    public static bool IsUnreadable(Reject why) => why == LocalObject.NoReadAccess || why == NotAMember || why == NoKeyYet;

    /// <summary>Returns the error for a device that cannot decrypt an object, and has the given access to it.</summary>
    public static HhsException For(ObjectHandle handle, MemberAccess access)
    {
        if (access >= MemberAccess.Read) return new(NoKeyYet);
        return handle.Host.Runtime.Entrance?.Explain(handle.Root) ?? new(NotAMember);
    }

    public static readonly Reject NotAMember = new(RejectCode.Declined,
        "the object is private, and this device is no member of it. An id, or an invitation without a right, gives no access: "
        + "ask for an invitation to read or to write, or add this device with a member's recovery phrase");

    public static readonly Reject NoKeyYet = new(RejectCode.TimedOut,
        "the object is private, and this device has not got its key yet. It is a member, so the key comes when another member's device is online");
}
