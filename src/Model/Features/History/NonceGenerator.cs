namespace Hhs.Model.Types;

/// <summary>Generates the nonces for a replica's operations. All scopes of the replica share one instance.</summary>
/// <remarks>
/// Consecutive writes have different predecessors and can never be equal, so they share one random mark, which compresses well.
/// Writes without a time each get a new mark, because a shared mark would reveal that they have the same author.
/// </remarks>
/// <param name="random">The source of the random marks.</param>
internal sealed class NonceGenerator(IRandomSource random)
{
    private Stamp _stamp;
    private string? _markOfRun;

    /// <summary>The random source, for other random values that a write needs.</summary>
    public IRandomSource Random => random;

    /// <summary>Sets the stamp for the next operation.</summary>
    /// <param name="stamp">The time and name, and optionally a mark that the writer has chosen.</param>
    /// <param name="followsOwn">True if the operation will be based on the last locally written entry.</param>
    public void Prepare(Stamp stamp, bool followsOwn) => (_stamp, _markOfRun) = (stamp, followsOwn ? _markOfRun : null);

    /// <summary>Returns the nonce for one operation.</summary>
    public string Next()
    {
        if (_stamp.Mark is not null) return _stamp.ToNonce();
        string mark = _stamp.Time == 0 ? Stamp.NewMark(random) : _markOfRun ??= Stamp.NewMark(random);
        return (_stamp with { Mark = mark }).ToNonce();
    }
}
