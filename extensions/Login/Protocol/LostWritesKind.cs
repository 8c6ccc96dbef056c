namespace Hhs.Login;

/// <summary>The role of one <see cref="LoginMessage.LostWrites"/> message. The numbers travel on the wire.</summary>
internal enum LostWritesKind
{
    /// <summary>The reply continues.</summary>
    More = 0,

    /// <summary>The reply ends.</summary>
    Complete = 1,

    /// <summary>The reply ends, but has left writes out.</summary>
    Incomplete = 2,

    /// <summary>No reply: the server has these writes again, but they no longer count, because their author's right had ended.</summary>
    Voided = 3,
}
