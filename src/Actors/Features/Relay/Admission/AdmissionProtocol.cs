namespace Hhs.Actors;

/// <summary>The operator's requests to a members-only relay. Such a relay is no cluster, so they stay in their process.</summary>
internal static class AdmissionProtocol
{
    public abstract record Request;

    /// <summary>Lets a device bring groups for a while. The reply is <see cref="Akka.Actor.Status.Success"/>.</summary>
    public sealed record AdmitGroupsOf(KeyId Device) : Request;

    /// <summary>Drops an admitted object, and ends its admission. The reply is false if it was not admitted.</summary>
    public sealed record Revoke(ContentHash Id) : Request;

    /// <summary>Asks for the admitted objects. The reply is an array of <see cref="Admitted"/>.</summary>
    public sealed record GetAdmitted : Request;

    /// <summary>An admitted object.</summary>
    /// <param name="Id">Its id.</param>
    /// <param name="Kind">Its type and state, in a few words.</param>
    /// <param name="Members">The number of people whom it lets use the relay.</param>
    /// <param name="Bytes">Its size, without attachments.</param>
    /// <param name="LastUsed">The time of its last use, or null if it is not stored.</param>
    public sealed record Admitted(ContentHash Id, string Kind, int Members, long Bytes, DateTimeOffset? LastUsed);
}
