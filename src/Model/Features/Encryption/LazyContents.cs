namespace Hhs.Model.Types.Sealed;

/// <summary>Opens the <see cref="DecryptedContents"/> of a private object when they are first needed. Until then, it asks their outline.</summary>
/// <param name="obj">The private object.</param>
/// <param name="keys">The encryption keys that this device has.</param>
/// <param name="open">Creates the contents.</param>
internal sealed class LazyContents(SealedObject obj, Keyring keys, Func<DecryptedContents> open)
{
    private readonly ContentsOutline _outline = new(obj, keys);

    /// <summary>The contents, which may lack the newest entries. Null until they are opened.</summary>
    public DecryptedContents? Opened { get; private set; }

    /// <summary>The outline, or null once the contents are opened.</summary>
    public ContentsOutline? Outline => Opened is null ? _outline : null;

    /// <inheritdoc cref="ContentsOutline.Create"/>
    public Literal.Map? Create => _outline.Create;

    /// <inheritdoc cref="DecryptedContents.MissingEpochs"/>
    public IReadOnlyCollection<ContentHash> MissingEpochs => Outline is { MayLackKeys: false } ? [] : Read().MissingEpochs;

    /// <inheritdoc cref="DecryptedContents.Moves"/>
    public IReadOnlyList<(ContentHash To, string Author)> Moves => Outline is { MayHaveMoved: false } ? [] : Read().Moves;

    /// <summary>Returns the contents, with all entries that this device can decrypt.</summary>
    public DecryptedContents Read()
    {
        keys.CatchUp();
        Opened ??= open();
        Opened.CatchUp();
        return Opened;
    }
}
