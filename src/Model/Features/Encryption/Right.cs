namespace Hhs.Model;

/// <summary>The right of a person or device in a private object. Each right includes the lower ones.</summary>
internal enum Right
{
    /// <summary>No access.</summary>
    None,

    /// <summary>May read the contents.</summary>
    Read,

    /// <summary>May write contents.</summary>
    Write,

    /// <summary>May give and take the rights to read and write.</summary>
    Manage,

    /// <summary>May do everything, permanently.</summary>
    Own,
}
