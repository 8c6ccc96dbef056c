using Hhs.Actors.Node;
using Hhs.Model.Types.Register;

namespace Hhs.Node;

/// <summary><c>hhs clear</c>: removes the value of a register.</summary>
internal static class ClearCommand
{
    public static Command Make() => ObjectCommand.WithWriteAction(new Command("clear", "Remove the value of a register"), async (_, _, handle) =>
        handle.TypeId == RegisterType.Id
            ? (await new RegisterHandle(handle).ClearAsync(), "cleared")
            : throw TypeNames.WrongTypeError(handle, "clear", "register"));
}
