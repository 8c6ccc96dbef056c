using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Text;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>A write that is valid in every state of a private record or text.</summary>
internal sealed record HonestEdit : IObjectCommand
{
    public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
    {
        why = default;
        return target switch
        {
            ReplicatedText text => TextPayloads.Insert(text.View(at), 0, "honest"),
            _ => RecordPayloads.Set(("honest", 1)),
        };
    }
}
