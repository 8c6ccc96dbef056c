namespace Hhs.Model.Types.Sealed;

/// <summary>Right of somebody in a private object; each has those before it.</summary>
internal enum Right
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>Read what is written.</summary>
    Read,

    /// <summary>Write.</summary>
    Write,

    /// <summary>Let others read and write, and take that from them.</summary>
    Manage,

    /// <summary>Everything, for ever.</summary>
    Own,
}
