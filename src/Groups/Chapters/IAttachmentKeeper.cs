namespace Hhs.Groups;

/// <summary>The store of this node's attachments, as a group sees it. A method that returns false has failed, and is called again.</summary>
internal interface IAttachmentKeeper
{
    /// <summary>True if the group has ever referred to an attachment on this node.</summary>
    bool HasAny { get; }

    /// <summary>Notes that the group refers to attachments, so that the scans of this node ask it.</summary>
    void Mark();

    /// <summary>Returns the node whose quota an attachment counts against, or null if this relay does not host it.</summary>
    KeyId? PayerOf(ContentHash file);

    /// <summary>Notes that the group continues a stored space, so that a relay lets the space expire. Returns the keys that have written into it.</summary>
    /// <remarks>It does nothing, and returns none, unless the given person is an owner of that space.</remarks>
    IReadOnlyCollection<KeyId> TakeUpgrade(ContentHash space, PublicKey owner);

    /// <summary>Returns this device's attachments that the group and another stored object both refer to, or once did.</summary>
    IReadOnlyList<ContentHash> FindShared();

    /// <summary>Begins to delete attachments, unless another object needs them.</summary>
    /// <param name="files">The attachments.</param>
    /// <param name="areHosted">True for a relay's copies. A device also deletes the group's other unreferenced attachments.</param>
    bool TryDelete(IReadOnlyCollection<ContentHash> files, bool areHosted);

    /// <summary>Returns true until that is done, also after a restart.</summary>
    bool IsDeleting();

    /// <summary>Lets a relay take an attachment again. Returns true if it has deleted that attachment before.</summary>
    bool Allow(ContentHash file);

    /// <summary>Makes a device upload attachments again.</summary>
    void OfferAgain(IReadOnlyCollection<ContentHash> files);
}
