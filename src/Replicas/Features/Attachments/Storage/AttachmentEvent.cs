namespace Hhs.Actors.Attachments;

/// <summary>Kind of event that an attachment manager receives from another process. The numeric values are sent between the nodes of a cluster.</summary>
internal enum AttachmentEvent
{
    /// <summary>An object may contain new references to attachments.</summary>
    Noticed = 1,

    /// <summary>An attachment was added.</summary>
    Added = 2,

    /// <summary>An attachment is being read. The event repeats while the reader is open, because a node can crash without notice.</summary>
    Open = 3,

    /// <summary>A peer has joined.</summary>
    Joined = 4,

    /// <summary>A caller wants to know whether a peer has a copy of an attachment.</summary>
    Asked = 5,

    /// <summary>Another process may have written anything to the store.</summary>
    Written = 6,

    /// <summary>A peer has requested an attachment.</summary>
    Sought = 7,
}
