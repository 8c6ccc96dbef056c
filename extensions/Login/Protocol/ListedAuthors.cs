namespace Hhs.Login;

/// <summary>Whose lost writes a device lists.</summary>
internal enum ListedAuthors
{
    All,

    /// <summary>The keys whose writes the device does not replay when it moves to a new generation.</summary>
    Others,

    /// <summary>The present and former keys that the device has named in its request.</summary>
    Own,
}
