using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model.Types;

/// <summary>Gives an object read access to the other objects that it depends on, such as its permissions object.</summary>
/// <remarks>
/// A lookup is synchronous and loads nothing. The implementation must therefore already hold a copy of each object in
/// <see cref="Replica.References"/>. A copy may be out of date, but it contains only validated entries.
/// </remarks>
public interface IForeignObjects
{
    /// <summary>Finds the local copy of another root object. Returns false if the object or its create entry has not arrived.</summary>
    bool TryGet(ContentHash id, [NotNullWhen(true)] out ReplicatedObject? obj);
}

/// <summary>An <see cref="IForeignObjects"/> that contains no objects.</summary>
internal sealed class NoForeignObjects : IForeignObjects
{
    private NoForeignObjects() { }

    /// <summary>The only instance.</summary>
    public static readonly NoForeignObjects Instance = new();

    /// <inheritdoc/>
    public bool TryGet(ContentHash id, [NotNullWhen(true)] out ReplicatedObject? obj)
    {
        obj = null;
        return false;
    }
}
