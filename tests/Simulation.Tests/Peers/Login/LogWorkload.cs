using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Hosting;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Log;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Appends to a log.</summary>
internal sealed class LogWorkload : Workload
{
    public override IWritePreview Preview { get; } = new CollectionPreview(isList: false);

    public override Literal.Map[] CreatePayloads(PublicKey server, string permissionsSeed, string seed) =>
        WithPermissions(LogPayloads.Create(seed), server, permissionsSeed);

    public override WriteCall NextUserWrite(SimulatedDevice device, Random random)
    {
        string token = NewToken(device, random);
        return new("appends", [new LogMessages.Append(token)], new TrackedWrite(device, token, "", item => Occurrences(item, token)));
    }

    public override IObjectCommand NextServerWrite(ReplicatedObject target, Random random) => new LogMessages.Append("server");

    public override Literal.Map Forge(ReplicatedObject target, string token, Random random) =>
        random.Next(3) > 0 ? LogPayloads.Append(token) : LogPayloads.Append("harmless").With("hidden", token);

    public override OrderedDictionary<string, Literal> Read(ReplicatedObject target, DagVersion at) =>
        new(((ReplicatedLog)target).View(at).Page(0, int.MaxValue).Select(record => KeyValuePair.Create($"{record.Entry}", record.Value)));
}
