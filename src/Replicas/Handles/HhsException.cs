using System.Runtime.Serialization;

namespace Hhs.Actors.Node;

/// <summary>The exception that is thrown when an operation is refused or cannot be completed.</summary>
[Serializable]
public class HhsException : Exception, ISerializable
{
    private Reject? _why;

    /// <summary>Creates the exception for a reason. The reason's detail becomes the message.</summary>
    public HhsException(Reject why) : this(why, why.Detail)
    {
    }

    /// <summary>
    /// Creates the exception with its own message. The message can contain details, while <see cref="Why"/> stays a constant that callers can test for.
    /// </summary>
    /// <param name="why">The reason.</param>
    /// <param name="message">The message.</param>
    /// <param name="properties">The properties of a derived class, which <see cref="Properties"/> returns.</param>
    internal HhsException(Reject why, string message, params IEnumerable<string?> properties)
        : base(TextTuple.Pack([message, why.Code.ToString(), why.Detail, .. properties])) => _why = why;

    private protected HhsException(SerializationInfo info, StreamingContext context) : base(ExceptionText.Read(info), ExceptionText.ReadInner(info)) =>
        ExceptionText.RestoreStackTrace(info, this);

    /// <summary>Creates the exception for an invalid call, with the code <see cref="RejectCode.InvalidOperation"/>.</summary>
    internal static HhsException Invalid(string why) => new(new(RejectCode.InvalidOperation, why));

    /// <summary>The reason for the refusal: an error code and a description.</summary>
    public Reject Why => _why ??= new(Enum.Parse<RejectCode>(Texts[1]!), Texts[2]!);

    /// <inheritdoc/>
    public override string Message => Texts[0] ?? "";

    /// <summary>
    /// The entries that a write had already created when it was refused, so that they can still be undone.
    /// It is set for a write inside an undo step, and is null if there are no such entries.
    /// </summary>
    internal IReadOnlyList<ContentHash>? Written { get; init; }

    private protected string?[] Properties => Texts[3..];

    // See ExceptionText.
    private string?[] Texts => TextTuple.Unpack(base.Message);

    void ISerializable.GetObjectData(SerializationInfo info, StreamingContext context) => ExceptionText.Write(info, this, base.Message);
}

/// <summary>The exception that is thrown when you read or write an object whose data has not arrived yet.</summary>
/// <remarks>
/// The object's first entry arrives as soon as a peer that has the object connects. <see cref="ObjectHandle.WhenHereAsync"/> waits for that.
/// </remarks>
[Serializable]
public sealed class ObjectNotHereException : HhsException
{
    /// <summary>Creates the exception for an object.</summary>
    public ObjectNotHereException(ContentHash id) : base(new(RejectCode.Declined, Describe(id)), Describe(id), id.ToString())
    {
    }

    internal ObjectNotHereException(ContentHash id, string cause) : base(new(RejectCode.Declined, Describe(id)), Describe(id) + cause, id.ToString())
    {
    }

    private ObjectNotHereException(SerializationInfo info, StreamingContext context) : base(info, context)
    {
    }

    /// <summary>The object's id.</summary>
    public ContentHash Id => ContentHash.Parse(Properties[0]);

    private static string Describe(ContentHash id) => $"object {id} is not here yet: it arrives when a peer that has it is connected";
}
