namespace Hhs.Model;

/// <summary>Generates the nonces for a replica's operations. An object and its nested objects share one instance.</summary>
/// <remarks>
/// A nonce has a random part, the mark, which keeps equal concurrent operations from getting the same hash.
/// Consecutive writes already differ in their predecessors, so they reuse one mark, which compresses well.
/// Writes that record no time each get a new mark, because a reused mark would reveal that they have the same author.
/// </remarks>
/// <param name="random">The source of the random marks.</param>
internal sealed class NonceGenerator(IRandomSource random)
{
    private Stamp _stamp;
    private string? _markOfRun;

    /// <summary>The random source, for other random values that a write needs.</summary>
    public IRandomSource Random => random;

    /// <summary>Sets the time and author name that the next operation's nonce will contain.</summary>
    /// <param name="stamp">The time and name, and optionally the nonce's random part or its tail, if the writer has chosen that.</param>
    /// <param name="followsOwn">
    /// True if the operation will be based on the last locally written entry. The nonce can then repeat that entry's random part, which compresses well.
    /// </param>
    public void Prepare(Stamp stamp, bool followsOwn) => (_stamp, _markOfRun) = (stamp, followsOwn ? _markOfRun : null);

    /// <summary>Returns the nonce for one operation.</summary>
    public string Next()
    {
        string chosen = _stamp.Mark ?? "";
        if (Stamp.IsMark(chosen)) return _stamp.ToNonce();
        string mark = _stamp.Time == 0 ? Stamp.NewMark(random) : _markOfRun ??= Stamp.NewMark(random);
        return (_stamp with { Mark = mark[..^chosen.Length] + chosen }).ToNonce();
    }
}
