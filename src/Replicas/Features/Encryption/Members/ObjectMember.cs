using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;
using Hhs.Replicas;

namespace Hhs.Actors.Node;

/// <summary>Member of a private object: a person who may at least read it.</summary>
/// <param name="Person">The person's key id, which is the same in all private objects.</param>
/// <param name="Right">The person's right in the object.</param>
/// <param name="Devices">The key ids of the person's devices that have access.</param>
public sealed record ObjectMember(KeyId Person, MemberRight Right, IReadOnlyList<KeyId> Devices)
{
    /// <summary>Whether the person is listed as a member but cannot read new entries, because the person gets no new encryption keys.</summary>
    /// <remarks>
    /// For example, the manager Ann removes Bob, but concurrently loses her right to manage.
    /// The removal is then invalid, so Bob is listed again but still gets no keys. To resolve this, add Bob again or undo the removal.
    /// A person who may be Bob under a new name, such as a later guest of the same invitation, is shut out too.
    /// </remarks>
    public bool IsShutOut { get; init; }

    /// <summary>
    /// Whether the person joined by an invitation that was used by more people than its limit allows.
    /// The flag is cleared when a manager adds or removes the person.
    /// </summary>
    public bool IsExtra { get; init; }

    /// <summary>Your name for the person, which only your devices see, or null if you gave none.</summary>
    public string? Name { get; init; }

    /// <summary>The unverified name that the person claims. It is always null in this version, because people cannot name themselves yet.</summary>
    public string? ClaimedName { get; init; }

    internal static ObjectMember Of(MemberList.Listed one) =>
        new(KeyId.Parse(one.Person), (MemberRight)one.Right, one.Devices.Select(device => KeyId.Parse(device)).ToArray())
        {
            IsShutOut = one.IsShutOut, IsExtra = one.IsExtra,
        };

    internal ObjectMember Named(Func<KeyId, string?> names) => this with { Name = names(Person) };
}

/// <summary>Right of a member of a private object. Each right includes the lower ones.</summary>
[JsonConverter(typeof(NamedEnumConverter<MemberRight>))]
public enum MemberRight
{
    /// <summary>May read all content, including content written before the member joined.</summary>
    Read = 1,

    /// <summary>May read and write.</summary>
    Write = 2,

    /// <summary>May also add and remove readers and writers.</summary>
    Manage = 3,

    /// <summary>May do everything, and cannot be removed. The object's creator has this right, and so have the co-owners named at its creation.</summary>
    Own = 4,
}
