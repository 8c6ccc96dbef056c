using Hhs.Model.Types.Register;

namespace Hhs.Actors.Objects;

/// <summary>Commands and queries for a register.</summary>
public static class RegisterMessages
{
    /// <summary>Writes a value.</summary>
    public sealed record Set(Literal Value) : ObjectCommand<ReplicatedRegister>
    {
        internal override Literal.Map PayloadFor(ReplicatedRegister target, DagVersion at) => RegisterPayloads.Set(Value);
    }

    /// <summary>Clears the value.</summary>
    public sealed record Clear : ObjectCommand<ReplicatedRegister>
    {
        internal override Literal.Map PayloadFor(ReplicatedRegister target, DagVersion at) => RegisterPayloads.Clear;
    }

    /// <summary>Queries the concurrent values, of which the last is the winner. Returns a <see cref="RegisterView"/>.</summary>
    public sealed record GetView : ObjectQuery<ReplicatedRegister>
    {
        internal override object AnswerFor(ReplicatedRegister target, DagVersion at) => target.View(at);
    }
}
