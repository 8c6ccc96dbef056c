using System.Text.Json.Serialization;
using Hhs.Actors.Objects;
using Hhs.Model.Identity;
using Hhs.Model.Json.Converters;

namespace Hhs.Actors.Node;

/// <summary>Person who reads a private object.</summary>
/// <param name="Person">Key id of the person, which is the same in all private objects.</param>
/// <param name="Right">What he may do.</param>
/// <param name="Devices">Key ids of the devices by which he does.</param>
public sealed record ObjectMember(KeyId Person, MemberRight Right, IReadOnlyList<KeyId> Devices)
{
    /// <summary>Whether the person has the right to read, but cannot read new entries.</summary>
    /// <remarks>Somebody has removed the person, and has lost the right to do so. Let the person in again, or undo the removal, to settle it.</remarks>
    public bool IsShutOut { get; init; }

    /// <summary>Whether the person came by an invitation that let in more people than it was for. It ends when a manager adds or removes the person.</summary>
    public bool IsExtra { get; init; }

    /// <summary>Your name for the person, which only your devices see; null if you gave none.</summary>
    public string? Name { get; init; }

    /// <summary>The name that the person claims to have. Anybody can claim any name. It is null in this version: people cannot give themselves one.</summary>
    public string? ClaimedName { get; init; }

    internal static ObjectMember Of(MemberList.Listed one) =>
        new(KeyId.Parse(one.Person), (MemberRight)one.Right, [.. one.Devices.Select(device => KeyId.Parse(device))])
        {
            IsShutOut = one.IsShutOut, IsExtra = one.IsExtra,
        };

    internal ObjectMember Named(Func<KeyId, string?> names) => this with { Name = names(Person) };
}

/// <summary>Right of a member of a private object; each has those before it.</summary>
[JsonConverter(typeof(NamedEnumConverter<MemberRight>))]
public enum MemberRight
{
    /// <summary>Reads what is written, also before he came.</summary>
    Read = 1,

    /// <summary>Writes.</summary>
    Write = 2,

    /// <summary>Lets others read and write, and takes that from them.</summary>
    Manage = 3,

    /// <summary>Everything, for ever: who has made the object.</summary>
    Own = 4,
}
