using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Actors.Node;

/// <summary>Access of this device to a private object.</summary>
[JsonConverter(typeof(NamedEnumConverter<MemberAccess>))]
public enum MemberAccess
{
    /// <summary>This device has never been a member. So it is for an open object, which has no members.</summary>
    None = 0,

    /// <summary>Reads.</summary>
    Read = 1,

    /// <summary>Reads and writes.</summary>
    Write = 2,

    /// <summary>Lets others in and out, too.</summary>
    Manage = 3,

    /// <summary>Owns the object.</summary>
    Own = 4,

    /// <summary>This device was removed. The object shows the last version in which it was a member, and refuses writes.</summary>
    Ended = -1,   // below the others, so that 'Access >= Write' means what it says
}
