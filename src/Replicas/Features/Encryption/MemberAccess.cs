using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Actors.Node;

/// <summary>Access of this device to a private object.</summary>
[JsonConverter(typeof(NamedEnumConverter<MemberAccess>))]
public enum MemberAccess
{
    /// <summary>This device has never been a member. An unencrypted object, which has no members, also reports this value.</summary>
    None = 0,

    /// <summary>This device may read.</summary>
    Read = 1,

    /// <summary>This device may read and write.</summary>
    Write = 2,

    /// <summary>This device may read, write, and add or remove members.</summary>
    Manage = 3,

    /// <summary>This device belongs to an owner of the object.</summary>
    Own = 4,

    /// <summary>
    /// This device was removed from the members. The object keeps showing the last version in which the device was a member, and refuses writes.
    /// </summary>
    Ended = -1,   // The value is the lowest, so that a test like 'Access >= Write' is false for a removed device.
}
