namespace Hhs.Model;

/// <summary>The attachment type, <c>hhs-actors/attachment_v1</c>. Its log holds exactly one encrypted file.</summary>
/// <remarks>Source: docs/protocol/attachments.md.</remarks>
internal sealed class AttachmentType : IReplicatedType
{
    /// <summary>The type id.</summary>
    public const string Id = "hhs-actors/attachment_v1";

    /// <summary>
    /// The index tag on an attachment's first entry. It shows that an object is an attachment, without the need to read that entry's long payload.
    /// </summary>
    public static readonly Tag MarkerTag = new("attachment", "t");

    /// <inheritdoc/>
    public string TypeId => Id;

    /// <summary>Always false. An attachment cannot be nested in another object's log, because each attachment is downloaded and deleted separately.</summary>
    public bool CanBeNested => false;

    /// <inheritdoc/>
    public Reject? CheckCreate(Literal create, TypeRegistry types, ObjectScope? parent) => AttachmentPayloads.PieceCountOf(create) is null
        ? new(RejectCode.InvalidOperation, $"an attachment is created with the hashes of at most {PieceCodec.CountMax:N0} pieces in 'pieces', and nothing else")
        : null;

    /// <inheritdoc/>
    public ReplicatedObject Open(ObjectScope scope, Literal.Map create) => new AttachmentObject(scope, create);
}
