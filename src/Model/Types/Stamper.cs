namespace Hhs.Model.Types;

/// <summary>Maker of the nonces of one replica, shared by all its scopes.</summary>
/// <param name="random">Draws the marks.</param>
internal sealed class Stamper(IRandomSource random)
{
    /// <summary>Randomness for whatever else a write needs.</summary>
    public IRandomSource Random => random;

    /// <summary>Time and name of what is being written: the writer says so before it builds operations.</summary>
    public Stamp Current { get; set; }

    /// <summary>The nonce of one operation.</summary>
    public string Next() => (Current with { Mark = Current.Mark ?? Stamp.NewMark(random) }).ToNonce();
}
