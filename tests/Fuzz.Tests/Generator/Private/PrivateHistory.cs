using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>The history of a private object, with the devices that run real commands on it.</summary>
internal sealed class PrivateHistory : History
{
    private readonly Dictionary<MemberSecret, Device> _honestDevices = [];
    private readonly PrivateEnding _ending;

    public PrivateHistory(Literal.Map create, IEnumerable<MemberSecret> hostileKeys) : base(create)
    {
        Forger = new(this, hostileKeys);
        _ending = new(this);
    }

    public PrivateObject Outer => (PrivateObject)Source.Object;

    public Forger Forger { get; }

    public override void Play(Step step)
    {
        if (step.Forger is { } forger) AccessLaw.CheckForgery(this, forger, () => base.Play(step));
        else base.Play(step);
    }

    public override void RemoveHostileUsers() => _ending.RemoveHostileUsers();

    public override void CheckAfterRemoval() => _ending.CheckAfterRemoval();

    public PrivateEntry EntryOf(ContentHash entry) => Outer.EntryAt(VersionOf([entry]).Tips[0]);

    /// <summary>Returns a device that has received a version. An honest device also keeps all that it had before.</summary>
    public Device DeviceAt(MemberSecret key, Position heads)
    {
        var device = _honestDevices.GetValueOrDefault(key) ?? new(Accepted[0], key);
        if (!Forger.Keys.Contains(key)) _honestDevices[key] = device;
        device.ReceiveAll(EntriesIn(VersionOf(heads)));
        return device;
    }

    /// <summary>Runs a real command, and adds its entries to the history.</summary>
    public LocalObject.WriteResult Run(Device device, IObjectCommand command)
    {
        int first = device.Log.Count;
        var result = device.Run(command);
        Collect(device, first);
        return result;
    }

    /// <summary>Adds a device's entries to the history, from the given number on.</summary>
    public void Collect(Device device, int first)
    {
        foreach (var entry in device.EntriesFrom(first))
            Violation.Require(Offer(entry.Payload, entry.Header.PrevEntryHashes), Law.Order, "an entry is valid only on its author's device");
    }

    protected override Position Merge(MemberSecret author, Position heads)
    {
        var at = VersionOf(heads);
        var reader = Forger.Keys.Prepend(author).FirstOrDefault(key => Outer.JudgeFrom(at).Of(key.Id, at) >= Right.Read);
        return reader is not null && Forger.Write(reader, heads, Accepted[^1].Hash) ? [Accepted[^1].Hash] : heads;
    }
}
