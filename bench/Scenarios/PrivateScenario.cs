using System.Diagnostics;
using System.Globalization;
using Hhs.Actors.Private;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Tests;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Sealed;

namespace Hhs.Bench;

/// <summary>A private log for who carries it and who reads it, beside a log with permissions, in which entries are signed, too.</summary>
internal static class PrivateScenario
{
    public static void Run(TextWriter output, int count)
    {
        var person = new MemberSecret(Key(1));
        var device = new MemberSecret(Key(2));
        var create = PrivateWriter.Create(LogPayloads.Create("bench"), device, [Owner.Create(person)], Card.Create(person, device), new byte[32]);
        var written = MemoryReplica.Of(create);
        var entries = Write(written, device, count);

        var caps = MemoryReplica.Of(CapabilityPayloads.Create(
            CapabilityType.Ours, "bench", [device.Signing.PublicKey], new Dictionary<string, string[]> { ["write"] = ["creator"] }));
        var open = LogPayloads.Create("bench");
        open = new AuthorityRules(caps.Replica.Id.ToString(), new Dictionary<string, string> { ["append"] = "write" }, [], RefAdvanceCreators: true)
            .WriteTo(open);
        var signed = MemoryReplica.Of(open, foreign: new One(caps));
        var beside = new List<Entry>();
        for (int i = 0; i < count; i++)
        {
            var payload = ((GuardedObject)signed.Replica.Object!).Sign(Record(i), signed.Log.FrontierVersion, device.Signing);
            beside.Add(Entry.Make(payload, signed.Log.Frontier));
            signed.Admit(beside[^1]);
        }

        output.WriteLine("with permissions   carried   read   (us for an entry)");
        for (int round = 0; round < Rounds; round++)
        {
            double plain = Admit(MemoryReplica.Of(open, foreign: new One(caps)), beside, null);
            double carried = Admit(MemoryReplica.Of(create), entries, null);
            double read = Admit(MemoryReplica.Of(create), entries, device);
            if (round > 0)
            {
                output.WriteLine(string.Create(CultureInfo.InvariantCulture,
                    $"{plain,16:0.0} {carried,9:0.0} {read,6:0.0}   ratios {carried / plain:0.00}, {read / plain:0.00}"));
            }
        }
        long started = Stopwatch.GetTimestamp();
        new MemberView((PrivateObject)written.Replica.Object!, device).At(written.Log.FrontierVersion);
        output.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"opened anew: {count} entries in {Stopwatch.GetElapsedTime(started).TotalMilliseconds:0} ms"));
        RemoveOne(output, written, person, device);
    }

    // Of many devices of many persons.
    private static void RemoveOne(TextWriter output, MemoryReplica of, MemberSecret owner, MemberSecret device)
    {
        var side = new MemberView((PrivateObject)of.Replica.Object!, device);
        Member[] members = [.. Enumerable.Range(0, Members).Select(i => new Member(new(Key(1_000 + i)), new(Key(100_000 + i))))];
        foreach (var some in members.Chunk(PrivateEntry.ChangesMax / 2))
            Decide([.. some.SelectMany(one =>
                new AccessChange[] { new AccessChange.GrantRight(one.Person.Id, Right.Write),
                    new AccessChange.AddDevice(Card.Create(one.Person, one.Device)) })]);
        for (int i = 0; i < Removed; i++)
        {
            Tell($"one of {Members} removed", new AccessChange.Takes(members[i].Person.Id, Right.Read));
            Member next = new(new(Key(10_000 + i)), new(Key(110_000 + i)));
            Tell("another let in", new AccessChange.GrantRight(next.Person.Id, Right.Write), new AccessChange.AddDevice(Card.Create(next.Person, next.Device)));
        }

        void Tell(string what, params AccessChange[] changes)
        {
            int before = of.Log.Count;
            var started = ThreadTime.Start();
            Decide(changes);
            var time = started.Elapsed;
            int bytes = Enumerable.Range(before, of.Log.Count - before).Sum(entry => JsonText.Write(of.PayloadOf(of.Log.HashOf(entry))).Length);
            output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{what}: {time.TotalMilliseconds:0} ms of a processor, {bytes:N0} bytes"));
        }

        void Decide(AccessChange[] changes)
        {
            foreach (var payload in side.Entries(null, changes, () => of.Log.FrontierVersion)) of.Append(payload);
        }
    }

    private static List<Entry> Write(MemoryReplica to, MemberSecret device, int count)
    {
        var side = new MemberView((PrivateObject)to.Replica.Object!, device);
        var entries = new List<Entry>();
        for (int i = 0; i < count; i++)
        {
            foreach (var payload in side.Entries(Record(i), [], () => to.Log.FrontierVersion))
            {
                entries.Add(Entry.Make(payload, to.Log.Frontier));
                to.Admit(entries[^1]);
            }
        }
        return entries;
    }

    private static double Admit(MemoryReplica to, List<Entry> entries, MemberSecret? reader)
    {
        long started = Stopwatch.GetTimestamp();
        var side = reader is null ? null : new MemberView((PrivateObject)to.Replica.Object!, reader);
        foreach (var entry in entries)
        {
            if (to.Admit(entry) is not Judgement.Admitted) throw new InvalidOperationException("not admitted");
            side?.At(to.Log.FrontierVersion);
        }
        return Stopwatch.GetElapsedTime(started).TotalMicroseconds / entries.Count;
    }

    private static Literal.Map Record(int i) => LogPayloads.Append($"record number {i} of the bench");

    private static SecretKey Key(int i) => SecretKey.FromSeed(ContentHash.Of(BitConverter.GetBytes(i)).ToBytes());

    private sealed record Member(MemberSecret Person, MemberSecret Device);

    private sealed class One(MemoryReplica replica) : IForeignObjects
    {
        public bool TryGet(ContentHash id, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out ReplicatedObject? found) =>
            (found = replica.Replica.Id == id ? replica.Replica.Object : null) is not null;
    }

    private const int Rounds = 4;
    private const int Members = 1_000;
    private const int Removed = 3;
}
