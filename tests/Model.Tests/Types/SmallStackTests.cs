using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Tests.Types.Capabilities;
using Hhs.Model.Tests.Types.Sealed;
using Hhs.Model.Types;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;

namespace Hhs.Model.Tests.Types;

/// <summary>The deepest structures that a peer can write fit a stack of 256 KiB. An overflow ends the test process.</summary>
public sealed class SmallStackTests
{
    [Theory, InlineData("record"), InlineData("set"), InlineData("TypeScript set")]
    public void Objects_nest_only_as_deep_as_a_payload_and_can_be_read_there(string kind) => OnSmallStack(() =>
    {
        var create = kind switch
        {
            "record" => RecordPayloads.Create("r"),
            "set" => SetPayloads.Create(new() { Seed = "s", ContentType = NativeSetType.Id }, forOriginals: false),
            _ => SetPayloads.Create(new() { Seed = "s", ContentType = SetType.Id }, forOriginals: true),
        };
        var replica = MemoryReplica.Of(create);
        var add = kind == "record" ? RecordPayloads.Add("child", create) : SetPayloads.Add(create);
        Stack<ContentHash> path = [];
        while (path.Count <= Limits.TypeScriptDepthMax)
        {
            var entry = Entry.Make(path.Aggregate(add, (inner, child) => RecordPayloads.Update(child, inner)), replica.Log.Frontier);
            if (replica.Admit(entry) is not Judgement.Admitted) break;
            path.Push(entry.Hash);
        }

        Assert.InRange(path.Count, Limits.JsonDepthMax - 4, Limits.TypeScriptDepthMax);
        var (root, latest) = (replica.Replica.Object!, replica.Log.FrontierVersion);
        Assert.False(root.Delta(replica.Log.VersionOf(0), latest).IsEmpty);
        Assert.Empty(((IConflictView)root).Conflicts(latest, latest));
        Assert.InRange(root.StateAt(latest).Count(), path.Count, int.MaxValue);
    });

    [Fact]
    public void The_longest_chain_of_delegations_is_followed() => OnSmallStack(() =>
    {
        var script = new CapabilityScript(CapabilityType.Ours);
        var admin = CapabilityScript.Creator;
        for (int i = 0; i < CapabilityJudge.DepthMax; i++)
        {
            var next = CapabilityScript.Person(100 + i);
            script.Write(CapabilityScript.Creator, CapabilityPayloads.AddIdentity(next.PublicKey));
            script.Write(admin, script.Grant(next, "admin"));
            admin = next;
        }

        Assert.True(script.Holds(admin, "admin"));
    });

    [Fact]
    public void A_late_key_opens_a_long_chain_of_waiting_contents() => OnSmallStack(() =>
    {
        var log = new ForgedLog(LogPayloads.Create("notes"));
        int last = log.Write(LogPayloads.Append("first"), [0], keyOfOwner: 1);
        for (int i = 0; i < 2000; i++) last = log.Write(LogPayloads.Append(i), [last]);
        var keys = new Keyring(log.Outer, ForgedLog.Owners[0]);
        var contents = new DecryptedContents(log.Outer, keys);
        Assert.Equal(2001, contents.Waiting);

        keys.Add([ForgedLog.Owners[1]]);
        contents.CatchUp();

        Assert.Equal(2002, contents.Log.Count);
    });

    private static void OnSmallStack(Action work)
    {
        Exception? failure = null;
        var thread = new Thread(() => failure = Xunit.Record.Exception(work), maxStackSize: 256 << 10);
        thread.Start();
        thread.Join();
        Assert.Null(failure);
    }
}
