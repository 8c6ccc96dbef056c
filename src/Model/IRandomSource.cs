namespace Hhs.Model;

/// <summary>A source of random bytes. It is injected, so that tests can repeat a run exactly.</summary>
public interface IRandomSource
{
    /// <summary>Fills the span with random bytes. Outside tests, the bytes must be cryptographically secure.</summary>
    void Fill(Span<byte> bytes);
}
