namespace ActorUdp.Remote.Messages;

/// <summary>The text for <c>log-sent-messages</c> and <c>log-received-messages</c>.</summary>
internal static class MessageText
{
    /// <summary>Calls <c>ToString</c> now. A logger would do that later, while an actor uses the message.</summary>
    public static string Of(object message)
    {
        try
        {
            return $"{message}";
        }
        catch (Exception e)
        {
            return $"{message.GetType()} (its ToString has thrown {e.GetType().Name})";
        }
    }
}
