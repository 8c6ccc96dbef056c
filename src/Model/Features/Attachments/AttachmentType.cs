namespace Hhs.Model.Types.Attachments;

/// <summary>Attachments, <c>hhs-actors/attachment_v1</c>: a log that can hold one encrypted file and nothing else.</summary>
/// <remarks>Source: docs/protocol/attachments.md.</remarks>
internal sealed class AttachmentType : IReplicatedType
{
    /// <summary>The type id.</summary>
    public const string Id = "hhs-actors/attachment_v1";

    /// <summary>On the create entry: the index tells an attachment, without its long create payload.</summary>
    public static readonly Tag Mark = new("attachment", "t");

    /// <inheritdoc/>
    public string TypeId => Id;

    /// <summary>False: each is fetched and deleted by itself.</summary>
    public bool CanBeNested => false;

    /// <inheritdoc/>
    public Reject? CheckCreate(Literal create, TypeRegistry types, ObjectScope? parent) => AttachmentPayloads.PiecesOf(create) is null
        ? new(RejectCode.InvalidOperation, $"an attachment is created with the hashes of at most {Pieces.CountMax:N0} pieces in 'pieces', and nothing else")
        : null;

    /// <inheritdoc/>
    public ReplicatedObject Open(ObjectScope scope, Literal.Map create) => new AttachmentObject(scope, create);
}
