namespace Hhs.Actors.Attachments;

/// <summary>News that reach a keeper from other processes. The numbers travel between the nodes of a cluster.</summary>
internal enum KeeperNews
{
    /// <summary>An object may name more.</summary>
    Noticed = 1,

    /// <summary>An attachment was added.</summary>
    Added = 2,

    /// <summary>An attachment is being read. It is said again as long as that lasts: a node can die without a word.</summary>
    Open = 3,

    /// <summary>A peer has joined.</summary>
    Joined = 4,

    /// <summary>Somebody wants to know whether a peer has an attachment.</summary>
    Asked = 5,

    /// <summary>Anything may have been written.</summary>
    Written = 6,

    /// <summary>A peer has asked for an attachment.</summary>
    Sought = 7,
}
