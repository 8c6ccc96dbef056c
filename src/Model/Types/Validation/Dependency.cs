using System.Runtime.Serialization;

namespace Hhs.Model.Types;

/// <summary>Data that must arrive before an entry can be validated or a view can be read.</summary>
/// <param name="Object">The id of the other root object that lacks data, or null for the object's own log.</param>
/// <param name="Entry">The missing entry, or null if it is unknown which entry is needed, as when an author's key is missing.</param>
public readonly record struct Dependency(ContentHash? Object, ContentHash? Entry)
{
    /// <summary>Returns a dependency on an entry of the object's own log.</summary>
    public static Dependency OnEntry(ContentHash entry) => new(null, entry);

    /// <summary>Returns a dependency on another object, or on one of that object's entries.</summary>
    public static Dependency OnObject(ContentHash id, ContentHash? entry = null) => new(id, entry);
}

/// <summary>Thrown when reading an object requires another object, and that other object or one of its entries is not available locally.</summary>
/// <remarks>
/// An entry is accepted into a log only after everything that it depends on has arrived.
/// So the other object was present once, and has been lost or is not loaded yet. Load it and try again.
/// </remarks>
[Serializable]
public sealed class MissingDependencyException : InvalidOperationException, ISerializable
{
    /// <summary>Creates the exception.</summary>
    public MissingDependencyException(Dependency missing)
        : base(TextTuple.Pack($"object {missing.Object} is not here, or lacks an entry", missing.Object?.ToString(), missing.Entry?.ToString()))
    {
    }

    private MissingDependencyException(SerializationInfo info, StreamingContext context) : base(ExceptionText.Read(info), ExceptionText.ReadInner(info)) =>
        ExceptionText.RestoreStackTrace(info, this);

    /// <summary>The missing object or entry.</summary>
    public Dependency Missing => new(HashOf(Texts[1]), HashOf(Texts[2]));

    /// <inheritdoc/>
    public override string Message => Texts[0] ?? "";

    // See ExceptionText.
    private string?[] Texts => TextTuple.Unpack(base.Message);

    void ISerializable.GetObjectData(SerializationInfo info, StreamingContext context) => ExceptionText.Write(info, this, base.Message);

    private static ContentHash? HashOf(string? text) => text is null ? null : ContentHash.Parse(text);
}
