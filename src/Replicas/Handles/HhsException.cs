using Hhs.Model;

namespace Hhs.Actors.Node;

/// <summary>The exception that is thrown when an operation is refused or cannot be completed.</summary>
public class HhsException : Exception
{
    /// <summary>Creates the exception for a reason. The reason's detail becomes the message.</summary>
    public HhsException(Reject why) : this(why, why.Detail)
    {
    }

    /// <summary>
    /// Creates the exception with its own message. The message can contain details, while <see cref="Why"/> stays a constant that callers can test for.
    /// </summary>
    internal HhsException(Reject why, string message) : base(message) => Why = why;

    /// <summary>Creates the exception for an invalid call, with the code <see cref="RejectCode.InvalidOperation"/>.</summary>
    internal static HhsException Invalid(string why) => new(new(RejectCode.InvalidOperation, why));

    /// <summary>The reason for the refusal: an error code and a description.</summary>
    public Reject Why { get; }

    /// <summary>
    /// The entries that a write had already created when it was refused, so that they can still be undone.
    /// It is set for a write inside an undo step, and is null if there are no such entries.
    /// </summary>
    internal IReadOnlyList<ContentHash>? Written { get; init; }
}

/// <summary>The exception that is thrown when you read or write an object whose data has not arrived yet.</summary>
/// <remarks>
/// The object's first entry arrives as soon as a peer that has the object connects. <see cref="ObjectHandle.WhenHereAsync"/> waits for that.
/// </remarks>
public sealed class ObjectNotHereException(ContentHash id)
    : HhsException(new(RejectCode.Declined, $"object {id} is not here yet: it arrives when a peer that has it is connected"))
{
    /// <summary>The object's id.</summary>
    public ContentHash Id { get; } = id;
}
