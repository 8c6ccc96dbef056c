using Hhs.Model;

namespace Hhs.Actors.Node;

/// <summary>An operation was refused.</summary>
public class HhsException : Exception
{
    /// <summary>A refusal.</summary>
    public HhsException(Reject why) : this(why, why.Detail)
    {
    }

    /// <summary>A refusal whose message tells people more than the reason that code compares.</summary>
    internal HhsException(Reject why, string message) : base(message) => Why = why;

    /// <summary>The refusal of a call that cannot be done as it was asked.</summary>
    internal static HhsException Invalid(string why) => new(new(RejectCode.InvalidOperation, why));

    /// <summary>Why.</summary>
    public Reject Why { get; }

    /// <summary>The entries that a write of a step has made before it was refused; null for none.</summary>
    internal IReadOnlyList<ContentHash>? Written { get; init; }
}

/// <summary>Nothing of the object is here yet, so it can be neither read nor written.</summary>
/// <remarks>
/// The first entry of a followed object comes as soon as a peer that has it is connected: <see cref="ObjectHandle.WhenHereAsync"/> waits for that.
/// </remarks>
public sealed class ObjectNotHereException(ContentHash id)
    : HhsException(new(RejectCode.Declined, $"object {id} is not here yet: it arrives when a peer that has it is connected"))
{
    /// <summary>The object's id.</summary>
    public ContentHash Id { get; } = id;
}
