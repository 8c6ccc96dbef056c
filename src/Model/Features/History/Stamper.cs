namespace Hhs.Model.Types;

/// <summary>Maker of the nonces of one replica, shared by all its scopes.</summary>
/// <remarks>
/// Writes that stand on one another cannot be equal, so a run of them shares one mark, which compression then takes out.
/// Writes that tell no time get a mark each: nothing else would show that they are by one writer.
/// </remarks>
/// <param name="random">Draws the marks.</param>
internal sealed class Stamper(IRandomSource random)
{
    private Stamp _stamp;
    private string? _markOfRun;

    /// <summary>Randomness for whatever else a write needs.</summary>
    public IRandomSource Random => random;

    /// <summary>Says how the next operation is stamped.</summary>
    /// <param name="stamp">Its time and name, and its mark if the writer has chosen one.</param>
    /// <param name="followsOwn">Whether it will stand on the last entry that was written here.</param>
    public void Prepare(Stamp stamp, bool followsOwn) => (_stamp, _markOfRun) = (stamp, followsOwn ? _markOfRun : null);

    /// <summary>The nonce of one operation.</summary>
    public string Next()
    {
        if (_stamp.Mark is not null) return _stamp.ToNonce();
        string mark = _stamp.Time == 0 ? Stamp.NewMark(random) : _markOfRun ??= Stamp.NewMark(random);
        return (_stamp with { Mark = mark }).ToNonce();
    }
}
