using System.Runtime.ExceptionServices;
using System.Runtime.Serialization;

namespace Hhs.Model;

/// <summary>Lets an exception pass through the serializers of Akka.NET with its properties.</summary>
/// <remarks>
/// <para>
/// Hyperion copies only the message, the stack trace and the inner exception. So an exception with properties gives its base class
/// a <see cref="TextTuple"/> of its message and its properties, and overrides <see cref="Exception.Message"/> to return the first item.
/// </para>
/// <para>
/// Akka.Remote and Newtonsoft.Json use <see cref="ISerializable"/>. The implementation of the base class is not called,
/// because it cannot read the integers that Akka's JSON serializer writes.
/// </para>
/// </remarks>
internal static class ExceptionText
{
    /// <param name="info">The serializer's values.</param>
    /// <param name="exception">The exception to write.</param>
    /// <param name="text">The message that the exception has given its base class.</param>
    public static void Write(SerializationInfo info, Exception exception, string text)
    {
        TextTuple.Write(info, text);
        info.AddValue(InnerName, exception.InnerException);
        info.AddValue(StackTraceName, exception.StackTrace);
    }

    public static string Read(SerializationInfo info) => TextTuple.Read(info)[0]!;

    /// <summary>Returns the inner exception, or null if there is none or the serializer cannot read it.</summary>
    public static Exception? ReadInner(SerializationInfo info)
    {
        try
        {
            return (Exception?)info.GetValue(InnerName, typeof(Exception));
        }
        catch (Exception)   // A serializer throws many types. The outer exception is useful without its cause.
        {
            return null;
        }
    }

    public static void RestoreStackTrace(SerializationInfo info, Exception exception)
    {
        if (info.GetString(StackTraceName) is { } trace) ExceptionDispatchInfo.SetRemoteStackTrace(exception, trace);
    }

    // Akka.Remote supplies these two values itself, under the names that .NET uses.
    private const string InnerName = "InnerException";
    private const string StackTraceName = "StackTraceString";
}
