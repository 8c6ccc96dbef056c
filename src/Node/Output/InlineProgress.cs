namespace Hhs.Node;

/// <summary>Reports progress synchronously. System.Progress would report on other threads, late and out of order.</summary>
internal sealed class InlineProgress(Action<long> show) : IProgress<long>
{
    public void Report(long value) => show(value);
}
