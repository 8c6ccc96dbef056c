using Akka.Actor;
using Hhs.Actors.Parts;
using Hhs.Actors.Telemetry;
using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Objects;

/// <summary>The objects of which only a part is here. They are awake as long as the node runs: a part that sleeps would not be kept up.</summary>
public sealed partial class ObjectsActor
{
    private readonly Dictionary<ContentHash, PartTerms> _parts = [];

    private void ReceiveParts()
    {
        Receive<ObjectsProtocol.TakePart>(OnTakePart);
        Receive<ObjectsProtocol.IsWhole>(whole => DropPart(whole.Id));
        Receive<ObjectsProtocol.DropPart>(drop =>
        {
            if (_parts.ContainsKey(drop.Id)) OnDrop(drop.Id);
            else Sender.Tell(new ObjectProtocol.Refused(new(RejectCode.InvalidOperation, $"there is no partial copy of object {drop.Id} here")));
        });
        Receive<ObjectsProtocol.GetParts>(_ =>
        {
            var held = _parts.OrderBy(part => part.Key).Select(part => (part.Key, part.Value));
            Sender.Tell(new ObjectsProtocol.Parts([.. held]));
        });
    }

    // Of a shared store the objects are placed on one node or another, and whoever places them knows whole ones only.
    private void BeginParts()
    {
        if (_services.IsShared) return;
        foreach (var id in StoredPart.All(_services.Journal))
        {
            // Beside what has come of the log there is the state, and what was written on top of it.
            if (new StoredPart(_services.Journal, id).Terms is not { } terms || (_asleep.Contains(id) && !terms.ThenWhole)) continue;
            _parts.Add(id, terms);
            Activate(id);
        }
        PartMetrics.Held(_parts.Count);
    }

    private void OnTakePart(ObjectsProtocol.TakePart take)
    {
        if (_drops.TryHold(take.Id, take, Sender)) return;
        if (_services.IsShared || (!_parts.ContainsKey(take.Id) && IsHere(take.Id)))
        {
            string why = _services.IsShared ? "the nodes of a cluster hold only full copies" : "a full copy is here, or is being fetched";
            Sender.Tell(new ObjectProtocol.Refused(new(RejectCode.InvalidOperation, $"cannot make a partial copy of object {take.Id}: {why}")));
            return;
        }
        if (_parts.Count >= PartsMax)
        {
            Sender.Tell(new ObjectProtocol.Refused(new(RejectCode.OverLimit, $"partial copies of {PartsMax} objects are here: drop one of them")));
            return;
        }
        bool isHere = _parts.TryGetValue(take.Id, out var had);
        if (!isHere || !IsSame(had!, take.Terms))
        {
            var stored = new StoredPart(_services.Journal, take.Id);
            // What cannot be had is not to take the place of what is here.
            if (isHere && stored.Head is { } head && take.Terms.WhyNotOf(head.Claim.Head.TypeId) is { } why)
            {
                Sender.Tell(new ObjectProtocol.Refused(new(RejectCode.InvalidOperation, why)));
                return;
            }
            stored.Terms = take.Terms;
            _parts[take.Id] = take.Terms;
            if (!isHere) PartMetrics.Held(1);
            if (_active.Find(take.Id) is { Waiting: null } other)
            {
                // Its successor goes by the new terms, and answers who asks meanwhile.
                _active.BeginToSleep(other);
                other.GaveUp = true;
                Context.Stop(other.Actor);
            }
        }
        Deliver(take.Id, ObjectProtocol.Open.AsWanted);
    }

    private void DropPart(ContentHash id)
    {
        if (!_parts.Remove(id)) return;
        PartMetrics.Held(-1);
        new StoredPart(_services.Journal, id).Drop();
    }

    private static bool IsSame(PartTerms one, PartTerms other) =>
        one.Text == other.Text && one.ThenWhole == other.ThenWhole && one.Trusted.ToHashSet().SetEquals(other.Trusted);

    private const int PartsMax = 1024;
}
