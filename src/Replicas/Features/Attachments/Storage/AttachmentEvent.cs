namespace Hhs.Replicas;

/// <summary>Kind of event that an attachment manager receives from another process. The numeric values are sent between the nodes of a cluster.</summary>
internal enum AttachmentEvent
{
    /// <summary>An object may contain new references to attachments.</summary>
    Noticed = 1,

    /// <summary>An attachment was added.</summary>
    Added = 2,

    /// <summary>
    /// An attachment is being read on another node. That node repeats the event while the reader is open, so that the state can expire if the node crashes.
    /// </summary>
    Open = 3,

    /// <summary>A peer has joined.</summary>
    Joined = 4,

    /// <summary>A caller wants to know whether a peer has a copy of an attachment.</summary>
    Asked = 5,

    /// <summary>Another process has written to the store, and it is not known what has changed.</summary>
    Written = 6,

    /// <summary>A peer has requested an attachment.</summary>
    Sought = 7,
}
