using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Protocols.Relay;

/// <summary>The limit that made a relay refuse or stop hosting an object. The numeric values are sent in the protocol.</summary>
[JsonConverter(typeof(NamedEnumConverter<RelayLimit>))]
public enum RelayLimit
{
    /// <summary>A limit that this version does not know.</summary>
    Other = 0,
    /// <summary>The limit on the number of objects for one key.</summary>
    ObjectsPerKey = 1,
    /// <summary>The limit on the total size of one key's objects.</summary>
    BytesPerKey = 2,
    /// <summary>The limit on the number of objects on the relay.</summary>
    Objects = 3,
    /// <summary>The limit on the total size of all objects on the relay.</summary>
    Bytes = 4,
    /// <summary>The object was hosted, but has grown beyond one of the size limits.</summary>
    Growth = 5,
    /// <summary>The relay stores only its operator's groups, and a little for each of their members.</summary>
    NotAdmitted = 6,
    /// <summary>The limit on the number and size of a member's own objects on a members-only relay.</summary>
    MemberQuota = 7,
}

/// <summary>User-facing texts for <see cref="RelayLimit"/>.</summary>
public static class RelayLimitText
{
    /// <summary>Returns the explanation for a user whose request was refused, including the relay option that raises the limit, if one applies.</summary>
    public static string Reason(this RelayLimit limit) => limit switch
    {
        RelayLimit.ObjectsPerKey => $"this device has reached its number of objects there ({limit.Option()})",
        RelayLimit.BytesPerKey => $"this device has used up its space there ({limit.Option()})",
        RelayLimit.Objects => $"the relay has reached its number of objects ({limit.Option()})",
        RelayLimit.Bytes => $"the relay has used up its space ({limit.Option()})",
        RelayLimit.Growth => "the data has grown beyond a size limit of the relay",
        RelayLimit.NotAdmitted => "the relay carries only its operator's groups and their members (hhs.relay.members-only)",
        RelayLimit.MemberQuota => "your own objects have used up a member's quota on this members-only relay",
        _ => "the relay has reached one of its limits",
    };

    /// <summary>Returns the option of <c>hhs relay</c> that raises a limit on new objects.</summary>
    internal static string Option(this RelayLimit limit) => limit switch
    {
        RelayLimit.ObjectsPerKey => "--objects-per-key-max",
        RelayLimit.BytesPerKey => "--bytes-per-key-max",
        RelayLimit.Objects => "--objects-max",
        _ => "--bytes-max",
    };
}
