using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Actor;

namespace Hhs.Hosting.Tests.Login;

/// <summary>Counts the messages that the actors of one system handle, by the names of their types. Akka.NET's own types are left out.</summary>
internal sealed class ActorMessageCounter : IDisposable
{
    private readonly MeterListener _listener = new();
    private readonly ConcurrentDictionary<string, int> _counts = [];

    public ActorMessageCounter(ActorSystem system)
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Name == "hhs.actors.messages") listener.EnableMeasurementEvents(instrument);
        };
        // The metric belongs to the process, in which other tests run too. It is recorded on the actor's thread.
        _listener.SetMeasurementEventCallback<long>((_, value, _, _) =>
        {
            if (value == 0 || ActorCell.GetCurrentSelfOrNoSender() is not ActorRefWithCell { Underlying: ActorCell cell } || cell.System != system) return;
            var type = cell.CurrentMessage!.GetType();
            if (type.Namespace!.StartsWith("Hhs", StringComparison.Ordinal)) _counts.AddOrUpdate(type.Name, 1, (_, count) => count + 1);
        });
        _listener.Start();
    }

    public int Total => _counts.Values.Sum();

    public int this[string type] => _counts.GetValueOrDefault(type);

    public override string ToString() => string.Join(", ", _counts.OrderBy(each => each.Key).Select(each => $"{each.Value} {each.Key}"));

    public void Dispose() => _listener.Dispose();
}
